using System.Globalization;
using Google.Protobuf;
using Kv.Ctl.Output;
using Kv.Node.Protos;

namespace Kv.Ctl.Commands;

/// <summary>Parses a comparison of a transaction, such as <c>mod("key") > "3"</c>.</summary>
internal static class Comparison
{
    /// <exception cref="CtlException">The line is not a comparison.</exception>
    public static Compare Parse(string line)
    {
        var open = line.IndexOf('(', StringComparison.Ordinal);
        var target = open < 0 ? "" : line[..open];
        ByteString key, value;
        string result;
        try
        {
            var rest = open < 0 ? throw new FormatException("no parenthesis") : line[(open + 1)..].TrimStart();
            (key, rest) = Quoted(rest);
            rest = rest.TrimStart() is [')', .. var after] ? after.TrimStart() : throw new FormatException("no closing parenthesis");
            var end = rest.IndexOf(' ', StringComparison.Ordinal);
            result = end < 0 ? throw new FormatException("no value") : rest[..end];
            (value, _) = Quoted(rest[end..].TrimStart());
        }
        catch (FormatException problem)
        {
            throw new CtlException(
                ExitCode.InvalidInput, $"malformed comparison: {line}", problem);
        }

        var compare = new Compare
        {
            Key = key,
            Result = result switch
            {
                "=" => Compare.Types.CompareResult.Equal,
                "!=" => Compare.Types.CompareResult.NotEqual,
                ">" => Compare.Types.CompareResult.Greater,
                "<" => Compare.Types.CompareResult.Less,
                _ => throw new CtlException(ExitCode.InvalidInput, $"malformed comparison: {line}; expected =, !=, > or <"),
            },
        };
        switch (target)
        {
            case "ver" or "version":
                compare.Target = Compare.Types.CompareTarget.Version;
                compare.Version = Number();
                break;
            case "c" or "create":
                compare.Target = Compare.Types.CompareTarget.Create;
                compare.CreateRevision = Number();
                break;
            case "m" or "mod":
                compare.Target = Compare.Types.CompareTarget.Mod;
                compare.ModRevision = Number();
                break;
            case "val" or "value":
                compare.Target = Compare.Types.CompareTarget.Value;
                compare.Value = value;
                break;
            case "lease":
                compare.Target = Compare.Types.CompareTarget.Lease;
                compare.Lease = Number(NumberStyles.AllowHexSpecifier);
                break;
            default:
                throw new CtlException(ExitCode.InvalidInput, $"malformed comparison: {line} (unknown target {target})");
        }

        return compare;

        long Number(NumberStyles style = NumberStyles.AllowLeadingSign) =>
            long.TryParse(value.ToStringUtf8(), style, CultureInfo.InvariantCulture, out var number)
                ? number
                : throw new CtlException(ExitCode.InvalidInput, $"invalid txn compare request: {line}");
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
}
