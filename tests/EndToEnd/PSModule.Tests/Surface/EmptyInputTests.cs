// Passes null and empty input to each parameter in each parameter set of each cmdlet, as an argument and through the pipeline. The
// cmdlet may accept it or report an error of its own or of the parameter binder, but no other exception may escape.
//
// The cmdlets really run. Every endpoint, including the default one, is a fake gateway, kvnode is a script that fails, and the
// service cmdlets get -WhatIf. Sessions are never opened.

using System.Collections;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Surface;

/// <summary>Runs alone, because it changes environment variables.</summary>
[CollectionDefinition(nameof(EmptyInputTests), DisableParallelization = true)]
[Collection(nameof(EmptyInputTests))]
[Trait("Needs", "linux")]
public sealed class EmptyInputTests : IAsyncLifetime, IDisposable
{
    private const string LockKey = "eC8x";
    private const string LockRead = $$"""{"response_range":{"kvs":[{"key":"{{LockKey}}"}] } }""";
    private const string Row = """{"key":"eA==","create_revision":"4","mod_revision":"4","version":"1","value":"eA=="}""";

    private const string Inputs = "$null, '', @(), @($null), @('')";

    private readonly string _folder = Directory.CreateDirectory(TestPaths.NewFolder()).FullName;
    private readonly Dictionary<string, string?> _environment = [];
    private readonly Shell _shell = new();
    private readonly FakeGateway _gateway;

    public EmptyInputTests() => _gateway = new FakeGateway(Answer);

    public static TheoryData<string> Names => [.. Commands.Types.Keys];

    public Task InitializeAsync()
    {
        foreach (var (name, value) in new[] { ("ETCDCTL_ENDPOINTS", _gateway.Url), ("KV_CLUSTER_HOME", _folder), ("KVNODE", FakeProgram.Create("exit 1")) })
        {
            _environment[name] = Environment.GetEnvironmentVariable(name);
            Environment.SetEnvironmentVariable(name, value);
        }

        File.WriteAllText(Path.Combine(_folder, "keys.json"), """{"x":1}""");
        _shell.Runspace.SessionStateProxy.Path.SetLocation(_folder);
        _shell.Run("Connect-KvCluster $a; $nodes = New-KvCluster x -Count 1", _gateway.Url).WithoutErrors();
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        _shell.Run("Get-KvConnection | Disconnect-KvCluster");
        await _gateway.DisposeAsync();
    }

    public void Dispose()
    {
        _shell.Dispose();
        foreach (var (name, value) in _environment)
        {
            Environment.SetEnvironmentVariable(name, value);
        }
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Null_and_empty_input_is_accepted_or_refused(string name)
    {
        var command = Commands.Imported[name];
        var call = name + " @a" + (command.Noun.Contains("Service") && command.Parameters.ContainsKey("WhatIf") ? " -WhatIf"
            : command.Parameters.ContainsKey("Confirm") ? " -Confirm:$false" : string.Empty);
        List<string> faults = [];
        foreach (var set in command.ParameterSets)
        {
            var parameters = set.Parameters.Where(static p => !Commands.Common.Contains(p.Name)).ToList();
            var valid = new Hashtable(parameters.Where(IsNeeded).ToDictionary(static p => p.Name, Sample));

            // If the other arguments were invalid, no input would reach the cmdlet.
            Assert.DoesNotContain(_shell.Run(call, valid).Errors, static e => e.Exception is not KvException);
            foreach (var parameter in parameters)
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

    /// <summary>Without try, a refused connection or lock would end the loop.</summary>
    private IEnumerable<ErrorRecord> ErrorsOfAllInputs(string script, Hashtable others)
    {
        var result = _shell.Run($"foreach ($empty in {Inputs}) {{ try {{ {script} }} catch {{ $_ }} }}", others);
        return result.Errors.Concat(result.Output.Select(static item => item?.BaseObject).OfType<ErrorRecord>());
    }

    private static bool IsNeeded(CommandParameterInfo parameter) =>
        parameter.IsMandatory || parameter.Name is "Endpoint" or "Registry" or "DurationSeconds" or "Operation" || parameter.ParameterType == typeof(KvConnection);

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

    private object Sample(CommandParameterInfo parameter)
    {
        var type = parameter.ParameterType.GetElementType() ?? parameter.ParameterType;
        return _shell.Run(type.Name switch
        {
            "String" or "Object" => parameter.Name switch
            {
                "Endpoint" or "Registry" or "Discovery" or "Url" or "PeerUrl" => $"'{_gateway.Url}'",
                "Path" or "LiteralPath" => "'keys.json'",
                "HostName" => "'127.0.0.1'",
                "Destination" or "DataDirectory" => "'y'",
                _ => "'x'",
            },
            "Int32" or "Int64" or "UInt64" => "1",
            "TimeSpan" => "60",
            "DateTime" => "[datetime]::Now",
            "SwitchParameter" => "$true",
            "ScriptBlock" => "{ $true }",
            "SecureString" => "[Net.NetworkCredential]::new('x', 'x').SecurePassword",
            "PSCredential" => "[pscredential]::new('x', [Net.NetworkCredential]::new('x', 'x').SecurePassword)",
            "PSSession" => "[Management.Automation.Runspaces.PSSession]::Create("
                + "[runspacefactory]::CreateRunspace([Management.Automation.Runspaces.NamedPipeConnectionInfo]::new('unused')), 'test', $null)",
            nameof(KvConnection) => "Get-KvConnection -Default",
            nameof(KvNode) => "$nodes",
            nameof(KvRow) => "Get-KvKey x",
            nameof(KvMember) => "Get-KvMember",
            nameof(KvLock) => "Lock-KvResource x",
            nameof(KvLockClaim) => "Get-KvLock x",
            nameof(KvCandidacy) => "Enter-KvElection x",
            _ when type == typeof(KvOperationType) => "'Put'",
            _ when type.IsEnum => $"'{Enum.GetNames(type)[0]}'",
            _ => throw new NotSupportedException($"Add a sample of {type} for -{parameter.Name}."),
        }).WithoutErrors().Single<object>();
    }

    /// <summary>Refuses all other requests, which also ends the cmdlets that would wait.</summary>
    private FakeReply Answer(FakeRequest request) => request.Path switch
    {
        "/v3/maintenance/status" or "/v3/maintenance/alarm" or "/v3/lease/revoke" => FakeGateway.Healthy(request),
        "/v3/kv/range" => Reply($$""" "kvs":[{{Row}}],"count":"1" """),
        "/v3/lease/grant" => Reply(""" "ID":"1","TTL":"600" """),
        "/v3/kv/txn" when request.Body.Contains(LockKey, StringComparison.Ordinal) =>
            Reply($""" "responses":[{LockRead},{LockRead}] """),
        "/v3/election/campaign" => Reply(""" "leader":{"name":"eA==","key":"eA==","rev":"4","lease":"1"} """),
        "/v3/cluster/member/list" => Reply($$""" "members":[{"ID":"2","name":"x","clientURLs":["{{_gateway.Url}}"]}] """),
        _ => FakeReply.Error(403, 7, "etcdserver: permission denied"),
    };

    private static FakeReply Reply(string fields) => FakeReply.Json($"{{{FakeGateway.Header},{fields}}}");
}
