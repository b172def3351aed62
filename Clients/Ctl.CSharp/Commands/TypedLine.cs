using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

/// <summary>Splits a line that was typed at a prompt.</summary>
internal static class TypedLine
{
    /// <summary>Splits at spaces. Words may be in single quotes, or in double quotes with escapes.</summary>
    /// <exception cref="CtlException">A quote is not closed.</exception>
    public static string[] Split(string line)
    {
        var words = new List<string>();
        for (var rest = line.TrimStart(); rest.Length > 0; rest = rest.TrimStart())
        {
            int length;
            if (rest[0] == '"')
            {
                (var bytes, length) =
                    CtlException.Parse(() => GoText.Unquote(rest), code: ExitCode.InvalidInput);
                words.Add(KvText.Decode(bytes));
            }
            else if (rest[0] == '\'')
            {
                var end = rest.IndexOf('\'', 1);
                length = end > 0 ? end + 1 : throw new CtlException(ExitCode.InvalidInput, $"missing closing quote in {line}");
                words.Add(rest[1..end]);
            }
            else
            {
                length = rest.AsSpan().IndexOfAny(' ', '\t') is var space and >= 0 ? space : rest.Length;
                words.Add(rest[..length]);
            }

            rest = rest[length..];
        }

        return [.. words];
    }
}
