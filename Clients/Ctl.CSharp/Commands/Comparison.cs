using System.Globalization;
using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Ctl.Output;
using static Kv.Common.Protos.Compare.Types;

namespace Kv.Ctl.Commands;

/// <summary>Parses a comparison of a transaction, such as <c>mod("key") > "3"</c>.</summary>
internal static class Comparison
{
    /// <exception cref="CtlException">The line is not a comparison.</exception>
    public static Compare Parse(string line)
    {
        var (target, key, result, value) = CtlException.Parse(
            () => Split(line), _ => $"malformed comparison: {line}", ExitCode.InvalidInput);
        var relation = result switch
        {
            "=" => CompareResult.Equal,
            "!=" => CompareResult.NotEqual,
            ">" => CompareResult.Greater,
            "<" => CompareResult.Less,
            _ => throw Invalid($"malformed comparison: {line}; expected =, !=, > or <"),
        };
        Compare compare = target switch
        {
            "ver" or "version" => new() { Target = CompareTarget.Version, Version = Number() },
            "c" or "create" => new() { Target = CompareTarget.Create, CreateRevision = Number() },
            "m" or "mod" => new() { Target = CompareTarget.Mod, ModRevision = Number() },
            "val" or "value" => new() { Target = CompareTarget.Value, Value = value },
            "lease" => new() { Target = CompareTarget.Lease, Lease = Number(NumberStyles.AllowHexSpecifier) },
            _ => throw Invalid($"malformed comparison: {line} (unknown target {target})"),
        };
        (compare.Key, compare.Result) = (key, relation);
        return compare;

        long Number(NumberStyles style = NumberStyles.AllowLeadingSign) =>
            long.TryParse(value.ToStringUtf8(), style, CultureInfo.InvariantCulture, out var number)
                ? number
                : throw Invalid($"invalid txn compare request: {line}");
    }

    private static (string Target, ByteString Key, string Result, ByteString Value) Split(string line)
    {
        var open = line.IndexOf('(', StringComparison.Ordinal);
        var rest = open < 0 ? throw new FormatException("no parenthesis") : line[(open + 1)..].TrimStart();
        (var key, rest) = Quoted(rest);
        rest = rest.TrimStart() is [')', .. var after]
            ? after.TrimStart()
            : throw new FormatException("no closing parenthesis");
        var end = rest.IndexOf(' ', StringComparison.Ordinal);
        var result = end < 0 ? throw new FormatException("no value") : rest[..end];
        return (line[..open], key, result, Quoted(rest[end..].TrimStart()).Value);
    }

    private static (ByteString Value, string Remainder) Quoted(string text)
    {
        if (!text.StartsWith('"'))
        {
            throw new FormatException("expected quoted string");
        }

        var (value, length) = GoText.Unquote(text);
        return (ByteString.CopyFrom(value), text[length..]);
    }

    private static CtlException Invalid(string message) => new(ExitCode.InvalidInput, message);
}
