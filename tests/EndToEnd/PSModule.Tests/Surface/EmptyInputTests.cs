// Passes null and empty input to each parameter in each parameter set of each cmdlet, as an argument and through the pipeline. The
// cmdlet may accept it or report an error of its own or of the parameter binder, but no other exception may escape.

using System.Collections;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Surface;

[Collection(nameof(Sandbox))]
[Trait("Needs", "linux")]
public sealed class EmptyInputTests : IAsyncLifetime
{
    private const string Inputs = "$null, '', @(), @($null), @('')";

    /// <summary>Each case has its own session. A session remembers the nodes that Start-KvNode has tried to
    /// start, and Wait-KvCluster would wait for those nodes.</summary>
    private readonly Sandbox _sandbox = new();

    public static TheoryData<string> Names => [.. Commands.Types.Keys];

    public ValueTask InitializeAsync() => _sandbox.InitializeAsync();

    public ValueTask DisposeAsync() => _sandbox.DisposeAsync();

    [Theory]
    [MemberData(nameof(Names))]
    public void Null_and_empty_input_is_accepted_or_refused(string name)
    {
        var command = Commands.Imported[name];
        var call = Sandbox.Call(command);
        _sandbox.Reset();
        List<string> faults = [];
        foreach (var set in command.ParameterSets)
        {
            var valid = _sandbox.Arguments(set);

            // If the other arguments were invalid, no input would reach the cmdlet.
            Assert.DoesNotContain(_sandbox.Run(call, valid).Errors, static e => e.Exception is not KvException);
            foreach (var parameter in Sandbox.Own(set))
            {
                var others = new Hashtable(valid);
                others.Remove(parameter.Name);
                faults.AddRange(
                    from script in Scripts(call, parameter)
                    from error in ErrorsOfAllInputs(script, others)
                    where !IsRefusal(error.Exception)
                    select $"{set.Name}: {script}: {error.Exception.GetBaseException()}");
            }
        }

        Assert.True(faults.Count == 0, string.Join(Environment.NewLine, faults));
    }

    /// <summary>An error of the parameter binder would end only the statement.</summary>
    [Fact]
    public void The_cmdlets_themselves_refuse_an_unset_variable()
    {
        _sandbox.Reset();
        List<string> faults = [];
        foreach (var command in Commands.Imported.Values)
        {
            HashSet<string> tried = [];
            foreach (var set in command.ParameterSets)
            {
                var arguments = _sandbox.Arguments(set);
                foreach (var parameter in Sandbox.Own(set).Where(one => tried.Add(one.Name)))
                {
                    var others = new Hashtable(arguments);
                    others.Remove(parameter.Name);
                    // With an empty pipeline, the cmdlet gets its arguments, but has nothing to do.
                    var script = $"@() | {Sandbox.Call(command)} -{parameter.Name}:$null";
                    faults.AddRange(
                        from error in _sandbox.Run(script, others).Errors
                        where error.Exception is ParameterBindingException
                        select $"{script}: {error}");
                }
            }
        }

        Assert.True(faults.Count == 0, string.Join(Environment.NewLine, faults));
    }

    /// <summary>Without try, a refused connection or lock would end the loop.</summary>
    private IEnumerable<ErrorRecord> ErrorsOfAllInputs(string script, Hashtable others)
    {
        var result = _sandbox.Run(
            $"foreach ($empty in {Inputs}) {{ try {{ {script} }} catch {{ $_ }} }}", others);
        return result.Errors.Concat(result.Output.Select(static item => item?.BaseObject).OfType<ErrorRecord>());
    }

    private static bool IsRefusal(Exception exception) => exception is KvException
        || (exception is ParameterBindingException && exception.GetBaseException() is not (NullReferenceException or IndexOutOfRangeException));

    private static IEnumerable<string> Scripts(string call, CommandParameterInfo parameter)
    {
        yield return $"{call} -{parameter.Name}:$empty";
        if (parameter.ValueFromPipeline)
        {
            yield return $"$empty | {call}";
        }

        if (parameter.ValueFromPipelineByPropertyName)
        {
            yield return $"[pscustomobject]@{{ {parameter.Name} = $empty }} | {call}";
        }
    }
}
