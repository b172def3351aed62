using System.Text.RegularExpressions;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;
using static Mono.Cecil.Cil.Instruction;

namespace Kv.Mutations;

/// <param name="Name">Has no line number, so that it outlasts changes elsewhere in the file.</param>
internal sealed record Mutation(int Id, string File, int Line, string Name, bool IsUpdate);

/// <summary>Writes a copy of the core that contains all mutations. Each condition can become true or false, and each comparison of order
/// can treat equal values the other way (&lt; becomes &lt;=).</summary>
internal sealed partial class Rewriter(ModuleDefinition module)
{
    private readonly MethodReference _condition = module.ImportReference(typeof(Probe).GetMethod(nameof(Probe.Condition)));
    private readonly MethodReference _compare = module.ImportReference(typeof(Probe).GetMethod(nameof(Probe.Compare)));
    private readonly Dictionary<string, int> _uses = [];
    private readonly List<Mutation> _mutations = [];

    public static List<Mutation> Write(string original, string copy)
    {
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(Path.GetDirectoryName(original));
        using var module = ModuleDefinition.ReadModule(original, new() { ReadSymbols = true, AssemblyResolver = resolver });
        var rewriter = new Rewriter(module);
        foreach (var method in module.GetTypes().SelectMany(type => type.Methods))
        {
            if (SourceFile().Match(method.DebugInformation.SequencePoints.FirstOrDefault()?.Document.Url.Replace('\\', '/') ?? "") is { Success: true } file)
            {
                var source = File.ReadAllLines(file.Value);
                rewriter.Rewrite(method, file.Groups[1].Value, source);
                rewriter.RewriteUpdate(method, file.Groups[1].Value, source);
            }
        }

        // This attribute would turn the JIT compiler's optimizations off.
        module.Assembly.CustomAttributes.Remove(module.Assembly.CustomAttributes.Single(one => one.AttributeType.Name == "DebuggableAttribute"));
        module.Write(copy);
        return rewriter._mutations;
    }

    public static bool IsBranch(Instruction one) =>
        one.OpCode.FlowControl == FlowControl.Cond_Branch && one.OpCode != OpCodes.Switch;

    public static bool IsComparison(Instruction one) =>
        one.OpCode.Code is Code.Ceq or Code.Clt or Code.Clt_Un or Code.Cgt or Code.Cgt_Un;

    public static bool IsOrder(Instruction one) =>
        (IsBranch(one) || IsComparison(one)) && one.OpCode.Name[1..3] is "lt" or "le" or "gt" or "ge" && one.Previous.OpCode != OpCodes.Ldnull;

    public static bool IsBoolean(Instruction one) => one.Operand switch
    {
        MethodReference called => called.ReturnType,
        FieldReference field when one.OpCode == OpCodes.Ldfld => field.FieldType,
        VariableReference variable when one.OpCode == OpCodes.Ldloc => variable.VariableType,
        ParameterReference parameter when one.OpCode == OpCodes.Ldarg => parameter.ParameterType,
        _ => null,
    } is { MetadataType: MetadataType.Boolean };

    public static string TextOf(SequencePoint point, string[] source)
    {
        var lines = source[(point.StartLine - 1)..point.EndLine];
        lines[^1] = lines[^1][..(point.EndColumn - 1)];
        lines[0] = lines[0][(point.StartColumn - 1)..];
        return string.Join(' ', lines.Select(line => line.Trim()));
    }

    /// <summary>Returns the instructions that let a probe decide whether a branch jumps.</summary>
    /// <param name="jumped">The new target of the branch.</param>
    public static List<Instruction> AfterBranch(
        Instruction target, Instruction probe, MethodReference condition, out Instruction jumped)
    {
        jumped = Number(0);
        return
        [
            Number(1), Create(OpCodes.Br, probe), jumped, probe, Create(OpCodes.Call, condition),
            Create(OpCodes.Brfalse, target),
        ];
    }

    /// <summary>Returns the instructions that replace the operands of a comparison by the result of
    /// <see cref="Probe.Compare"/> and 1.</summary>
    public static List<Instruction> Boundary(
        MethodDefinition method, OpCode comparison, Instruction id, MethodReference compare)
    {
        var right = new VariableDefinition(method.Module.TypeSystem.IntPtr);
        method.Body.Variables.Add(right);
        var isUnsigned = comparison.Name.EndsWith(".un", StringComparison.Ordinal);
        return
        [
            Create(OpCodes.Conv_I), Create(OpCodes.Stloc, right), Create(OpCodes.Conv_I),
            Create(OpCodes.Ldloc, right), Create(OpCodes.Ldc_I4, isUnsigned ? 1 : 0),
            Create(OpCodes.Ldc_I4, comparison.Name[1..3] is "lt" or "ge" ? 0 : 2),
            id, Create(OpCodes.Call, compare), Create(OpCodes.Ldc_I4, 1),
        ];
    }

    [GeneratedRegex(@"Core\.FSharp/((Raft|Rules|Auth)/.*)")]
    private static partial Regex SourceFile();

    /// <summary>Changes to the branches of loops and patterns would only crash, and flatter the score.</summary>
    [GeneratedRegex(@"^(match|function|for|in|to|downto|try|with|finally|use)\b")]
    private static partial Regex NoCondition();

    /// <summary>The boundary of min and max has no effect, and the probe takes only integers.</summary>
    [GeneratedRegex(@"^(?!.*\bfloat\b).* [<>]=? ")]
    private static partial Regex HasBoundary();

    [GeneratedRegex(@"^ {0,4}(?:static )?(?:let|and|member|override) (?:(?:private|internal|rec|inline|mutable) )*(?:\w+\.)?(\w+)")]
    private static partial Regex Definition();

    private int Register(string file, string[] source, int line, string change, bool isUpdate)
    {
        var definition = source[..line].Select(text => Definition().Match(text))
            .LastOrDefault(m => m.Success);
        var name = $"{file} {definition?.Groups[1]}: {change}";
        var use = _uses[name] = _uses.GetValueOrDefault(name) + 1;
        _mutations.Add(new(_mutations.Count, file, line, use > 1 ? $"{name} ({use})" : name, isUpdate));
        return _mutations.Count - 1;
    }

    private void Rewrite(MethodDefinition method, string file, string[] source)
    {
        var points = method.DebugInformation.GetSequencePointMapping();
        method.Body.SimplifyMacros();
        var il = method.Body.GetILProcessor();
        SequencePoint? point = null;
        var (isJoin, checkEnd) = (false, -1);
        foreach (var one in method.Body.Instructions.ToArray())
        {
            if (points.TryGetValue(one, out var own))
            {
                (point, isJoin) = (own.IsHidden ? point : own, own.IsHidden && one.Offset > checkEnd);
            }

            // The compiler checks that a static value is initialized, in the middle of any expression.
            if (one.Previous?.Previous?.Operand is FieldReference field && field.Name.StartsWith("init@", StringComparison.Ordinal) && one.Operand is Instruction end)
            {
                checkEnd = end.Next.Offset;
                continue;
            }

            // Where branches join, the code only repeats their result, unless it compares that of min or max.
            var text = point is null ? "" : TextOf(point, source);
            if (point is null || one.Next is not { } next || NoCondition().IsMatch(text) || (isJoin && !(IsOrder(one) && text.Split(' ', '(').Any(word => word is "min" or "max"))))
            {
                continue;
            }

            List<Instruction> before = [], after = [];
            var (code, operand) = (one.OpCode, one.Operand);
            if (IsOrder(one) && HasBoundary().IsMatch(text))
            {
                before = Boundary(method, code, Add("boundary"), _compare);
            }

            if (IsBranch(one))
            {
                // The compiler jumps if the condition is false.
                after = [.. AfterBranch((Instruction)operand!, AddBoth(), _condition, out var jumped)];
                operand = jumped;
            }
            else if (IsComparison(one) ? !IsBranch(next) && !(next.Operand is 0 && next.Next.OpCode == OpCodes.Ceq) : IsBoolean(one) && EndsOperand())
            {
                after = [AddBoth(), Create(OpCodes.Call, _condition)];
            }

            if (before.Count + after.Count > 0)
            {
                // Jumps to the instruction must reach what precedes it now.
                var moved = Create(OpCodes.Nop);
                (moved.OpCode, moved.Operand, one.OpCode, one.Operand) = (code, operand, OpCodes.Nop, null);
                before.Append(moved).Concat(after).ToList().ForEach(added => il.InsertBefore(next, added));
            }

            // The last operand of && or || has no branch of its own.
            bool EndsOperand() => source[point!.StartLine - 1][..(point.StartColumn - 1)].TrimEnd(' ', '(') is [.., '&', '&'] or [.., '|', '|']
                && (points.ContainsKey(next) || next.OpCode.Code is Code.Br or Code.Ret or Code.Nop);

            // isNull has a branch of its own, before the negation.
            Instruction AddBoth() => (text.Contains("not (isNull", StringComparison.Ordinal) ? (Add("false"), Add("true")) : (Add("true"), Add("false"))).Item1;

            Instruction Add(string change)
            {
                var name = $"{text[..Math.Min(text.Length, 70)].TrimEnd()} => {change}";
                return Number(Register(file, source, point.StartLine, name, isUpdate: false));
            }
        }
    }

    private static Instruction Number(int value) => Create(OpCodes.Ldc_I4, value);
}
