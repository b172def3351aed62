using System.Text.RegularExpressions;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;
using static Mono.Cecil.Cil.Instruction;

namespace Kv.Mutations;

/// <summary>Writes a copy of a C# assembly that contains the mutations of the clients' decisions. Each
/// condition and each Boolean result can become true or false, and each comparison of order can treat equal
/// values the other way.</summary>
internal sealed partial class ClientRewriter(ModuleDefinition module, List<Mutation> mutations)
{
    /// <param name="folder">The folder of the sources to change.</param>
    /// <param name="mutations">Receives the mutations.</param>
    public static void Write(string original, string copy, string folder, List<Mutation> mutations)
    {
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(Path.GetDirectoryName(original));
        var reading = new ReaderParameters { ReadSymbols = true, AssemblyResolver = resolver };
        using var module = ModuleDefinition.ReadModule(original, reading);
        var rewriter = new ClientRewriter(module, mutations);
        foreach (var method in module.GetTypes().SelectMany(type => type.Methods))
        {
            var url = method.DebugInformation.SequencePoints.FirstOrDefault()?.Document.Url ?? "";
            var file = Decisions().Match(url.Replace('\\', '/')).Value;
            if (file.StartsWith(folder, StringComparison.Ordinal) && Decides(method))
            {
                rewriter.Rewrite(method, file, File.ReadAllLines(file));
            }
        }

        module.Write(copy);
    }

    [GeneratedRegex("""
        (Clients/Core/(\w+/\w+Rules(?<!CallRules)
        | Changes/(ComparedKeys|Difference|Intents|KeyChange|KeyRemoval|RemovalScan|SavedPlan)
        | Changes/StoredSettings | Settings/(PrefixLayers|SettingName|SettingTree)
        | Tasks/(Occurrences|ScheduleNotes|StoredTask|TaskChanges|TaskRecord|TaskReport)
        | Secrets/SecretValues)
        | PSModule/Access/Access(Plan|Policy|Sync))\.cs
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Decisions();

    /// <summary>False for an automatic property, and for an asynchronous method, which reads or
    /// writes.</summary>
    private static bool Decides(MethodDefinition method) =>
        !(method.IsSpecialName && method.CustomAttributes.Any(IsGenerated))
        && method.DeclaringType.Interfaces.All(one => one.InterfaceType.Name != "IAsyncStateMachine");

    private static bool IsGenerated(CustomAttribute one) =>
        one.AttributeType.Name == "CompilerGeneratedAttribute";

    /// <summary>The compiler duplicates a reference to test it for null, as for ?. and for the cache of a
    /// lambda. Changing that would only crash, and flatter the score.</summary>
    private static bool IsCondition(Instruction one) =>
        Rewriter.IsBranch(one) && one.Previous.OpCode != OpCodes.Dup;

    private static bool IsResult(MethodDefinition method, Instruction one)
    {
        if (one.OpCode == OpCodes.Ret)
        {
            return method.ReturnType.MetadataType == MetadataType.Boolean && method.Name != "MoveNext"
                && one.Previous.OpCode != OpCodes.Ldc_I4;
        }

        var isArgument = one.Previous?.OpCode == OpCodes.Ldarg;
        return one.OpCode.Code is Code.Stloc or Code.Stfld && !isArgument
            && (Rewriter.IsComparison(one.Previous!) || Rewriter.IsBoolean(one.Previous!));
    }

    private static Instruction Number(int value) => Create(OpCodes.Ldc_I4, value);

    private void Rewrite(MethodDefinition method, string file, string[] source)
    {
        var points = method.DebugInformation.GetSequencePointMapping();
        method.Body.SimplifyMacros();
        var il = method.Body.GetILProcessor();
        SequencePoint? point = null;
        List<(Instruction Place, List<Instruction> Replacement)> edits = [];
        foreach (var one in method.Body.Instructions)
        {
            point = points.TryGetValue(one, out var own) ? own : point;
            if (point is { IsHidden: false } && Rewriter.TextOf(point, source) is not "in" and var text)
            {
                var line = point.StartLine;
                edits.Add((one, Replace(method, one, change => Register(file, line, text, change))));
            }
        }

        foreach (var (place, replacement) in edits.Where(edit => edit.Replacement.Count > 1))
        {
            // Jumps to the instruction must reach its replacement.
            (place.OpCode, place.Operand) = (OpCodes.Nop, null);
            replacement.AsEnumerable().Reverse().ToList().ForEach(added => il.InsertAfter(place, added));
        }
    }

    /// <summary>Returns a copy of an instruction, with the probes around it.</summary>
    /// <param name="add">Registers a mutation, and returns the instruction that loads its id.</param>
    private List<Instruction> Replace(MethodDefinition method, Instruction one, Func<string, Instruction> add)
    {
        var copy = Create(OpCodes.Nop);
        (copy.OpCode, copy.Operand) = (one.OpCode, one.Operand);
        List<Instruction> code = [copy];
        if (one.Operand is MethodReference { Name: var name, DeclaringType: var type }
            && Probe.OrderOperators.IndexOf(name) is >= 0 and var index)
        {
            var order = new GenericInstanceMethod(Import(nameof(Probe.Order)));
            order.GenericArguments.Add(type);
            code = [Number(index), add("boundary"), Create(OpCodes.Call, order)];
        }
        else if (Rewriter.IsOrder(one) && one.Previous.Operand is not (double or float))
        {
            var compare = Import(nameof(Probe.Compare));
            code.InsertRange(0, Rewriter.Boundary(method, one.OpCode, add("boundary"), compare));
        }

        if (IsCondition(one))
        {
            var (probe, condition) = (AddBoth("does not jump", "jumps"), Import(nameof(Probe.Condition)));
            code.AddRange(Rewriter.AfterBranch((Instruction)copy.Operand, probe, condition, out var jumped));
            copy.Operand = jumped;
        }
        else if (IsResult(method, one))
        {
            code.InsertRange(0, [AddBoth("true", "false"), CallCondition()]);
        }

        return code;

        Instruction AddBoth(string toTrue, string toFalse) => (add(toTrue), add(toFalse)).Item1;

        Instruction CallCondition() => Create(OpCodes.Call, Import(nameof(Probe.Condition)));
    }

    private MethodReference Import(string probe) => module.ImportReference(typeof(Probe).GetMethod(probe));

    /// <summary>A statement can have several conditions, which are numbered in their order.</summary>
    private Instruction Register(string file, int line, string statement, string change)
    {
        var name = $"{Path.GetFileName(file)}: {statement[..Math.Min(statement.Length, 70)]} => {change}";
        var earlier = mutations.Count(one => one.Name.StartsWith(name, StringComparison.Ordinal));
        mutations.Add(new(mutations.Count, file, line, $"{name} ({earlier + 1})", IsUpdate: false));
        return Number(mutations.Count - 1);
    }
}
