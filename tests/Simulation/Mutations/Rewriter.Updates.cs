using System.Text.RegularExpressions;
using Mono.Cecil;
using Mono.Cecil.Cil;
using static Mono.Cecil.Cil.Instruction;

namespace Kv.Mutations;

/// <summary>Mutates the functions that return the next state of reads and leases. An update is dropped, keeps
/// or clears one field, or uses the current state in place of an earlier one.</summary>
internal sealed partial class Rewriter
{
    private static readonly string[] States =
        ["ReadQueue", "ReadRound", "LeaseAuthority", "LeaseCountdown", "LeaseExpiry"];

    /// <summary>The fields of other states that belong to reads.</summary>
    private static readonly string[] ReadFields = ["NodeState.Reads", "Progress.Round"];

    private void RewriteUpdate(MethodDefinition method, string file, string[] source)
    {
        var points = method.DebugInformation.SequencePoints.Where(point => !point.IsHidden).ToList();
        if (method.ReturnType is not TypeDefinition state || method.IsGetter || points.Count == 0)
        {
            return;
        }

        var line = points.Min(point => point.StartLine);
        var text = string.Join('\n', source[(line - 1)..points.Max(point => point.EndLine)]);
        var isWhole = States.Contains(state.Name);
        var fields = state.Fields.Where(field => !field.IsStatic).Select(field => field.Name.TrimEnd('@'))
            .Where(name => isWhole || ReadFields.Contains($"{state.Name}.{name}")).ToList();
        var assigned = fields.FindAll(name => Regex.IsMatch(text, $@"\s{name} = "));
        var argument = method.Parameters.LastOrDefault(parameter => parameter.ParameterType == state);
        var isMember = method.HasThis && method.DeclaringType == state;
        var previous = isMember ? method.Body.ThisParameter : argument;

        var probes = new List<(string Method, string? Field, int Id)>();
        if (previous is not null && isWhole)
        {
            probes.Add((nameof(Probe.Replace), null, Add("dropped")));
        }

        if (previous is not null && (assigned.Count > 1 || !isWhole))
        {
            assigned.ForEach(name => probes.Add((nameof(Probe.Keep), name, Add($"keeps {name}"))));
        }

        foreach (var name in fields.Where(name => isWhole && !IsCleared(name)))
        {
            probes.Add((nameof(Probe.Clear), name, Add($"clears {name}")));
        }

        var il = method.Body.GetILProcessor();
        foreach (var one in probes.Count > 0 ? method.Body.Instructions.ToArray() : [])
        {
            if (one.OpCode == OpCodes.Ret)
            {
                // Jumps to the return must reach the probes.
                one.OpCode = OpCodes.Nop;
                InsertAfter(one, probes.SelectMany(Call).Append(Create(OpCodes.Ret)));
            }
            else if (one.OpCode == OpCodes.Tail)
            {
                one.OpCode = OpCodes.Nop;
            }
        }

        if (isWhole && isMember && argument is not null)
        {
            var load = Create(OpCodes.Ldarg, argument);
            il.InsertBefore(method.Body.Instructions[0], load);
            var replace = Call((nameof(Probe.Replace), null, Add($"uses this for {argument.Name}")));
            InsertAfter(load, replace.Append(Create(OpCodes.Starg, argument)));
        }

        bool IsCleared(string name) => Regex.IsMatch(text, $@"\s{name} = (0|false|\[\|\|\]|Fifo\.Empty)");

        int Add(string change) => Register(file, source, line, $"update => {change}", isUpdate: true);

        void InsertAfter(Instruction place, IEnumerable<Instruction> added) =>
            added.Reverse().ToList().ForEach(one => il.InsertAfter(place, one));

        IEnumerable<Instruction> Call((string Method, string? Field, int Id) probe)
        {
            if (probe.Method != nameof(Probe.Clear))
            {
                yield return Create(OpCodes.Ldarg, previous);
                if (isMember && state.IsValueType)
                {
                    yield return Create(OpCodes.Ldobj, state);
                }
            }

            if (probe.Field is not null)
            {
                yield return Create(OpCodes.Ldstr, probe.Field + "@");
            }

            var call = new GenericInstanceMethod(
                module.ImportReference(typeof(Probe).GetMethod(probe.Method)));
            call.GenericArguments.Add(state);
            yield return Create(OpCodes.Ldc_I4, probe.Id);
            yield return Create(OpCodes.Call, call);
        }
    }
}
