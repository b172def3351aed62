using System.Text;

namespace Kv.Node.Options;

/// <summary>Parses flags and formats their help, for the node and its commands. The syntax is that of Go's flag
/// package, as in etcd: one or two dashes, --flag=value or --flag value, and booleans without a value.</summary>
internal static class FlagSyntax
{
    /// <summary>Splits an argument that starts with a dash into the flag name and its value, if any.</summary>
    /// <exception cref="OptionsException">The flag name is missing.</exception>
    public static (string Name, string? Value) Split(string argument)
    {
        var text = argument[(argument.StartsWith("--", StringComparison.Ordinal) ? 2 : 1)..];
        if (text.Length == 0 || text[0] is '-' or '=')
        {
            throw new OptionsException($"unexpected argument \"{argument}\": missing flag name");
        }

        var split = text.IndexOf('=');
        return split < 0 ? (text, null) : (text[..split], text[(split + 1)..]);
    }

    /// <summary>Returns the value of a flag whose argument contains none. Booleans are true; other flags use the next
    /// argument.</summary>
    /// <param name="at">Index of the flag. Advanced if the next argument is used.</param>
    /// <exception cref="OptionsException">The value is missing.</exception>
    public static string NextValue(string name, bool isBoolean, IReadOnlyList<string> arguments, ref int at) =>
        isBoolean ? "true"
        : at + 1 < arguments.Count ? arguments[++at]
        : throw new OptionsException($"flag --{name} needs a value");

    /// <param name="flag">The flag with its placeholder.</param>
    /// <param name="defaultText">Empty if there is no default.</param>
    /// <param name="column">Column at which descriptions start.</param>
    public static void AppendHelp(StringBuilder text, string flag, string help, string defaultText, int column)
    {
        text.Append(flag.PadRight(column));
        if (flag.Length >= column)
        {
            text.Append('\n').Append(' ', column);
        }

        text.Append(help).Append('\n');
        if (defaultText.Length > 0)
        {
            text.Append(' ', column).Append("default: ").Append(defaultText).Append('\n');
        }
    }
}
