namespace Kv.Node.Options;

/// <summary>The unparsed value of a flag, with the name under which the operator gave it, for error messages.</summary>
/// <param name="Text">The value as written.</param>
/// <param name="Source">The name as written: <c>--name</c>, <c>ETCD_NAME</c> or <c>name in node.yml</c>.</param>
internal sealed record Setting(OptionFlag Flag, string Text, string Source)
{
    /// <summary>Parses the value into the options.</summary>
    /// <exception cref="OptionsException">The value is invalid.</exception>
    public NodeOptions ApplyTo(NodeOptions options)
    {
        if (Text.Contains('\0', StringComparison.Ordinal))
        {
            throw new OptionsException($"the value for {Source} contains a null byte");
        }

        try
        {
            return Flag.Apply(options, Text);
        }
        catch (FormatException problem)
        {
            var shown = Flag.IsSecret ? "" : $" \"{UrlCredentials.Hide(Text)}\"";
            var remedy = IsQuoted ? " (remove the quotes, which are part of the value)" : "";
            throw new OptionsException($"invalid value{shown} for {Source}: {problem.Message}{remedy}");
        }
    }

    /// <summary>Whether the parsed value still contains enclosing quotes or trailing white space. This happens when a
    /// file of variables is not read by a shell.</summary>
    public bool KeepsQuotesOrBlanks(NodeOptions options) =>
        (IsQuoted || (Text.Length > 0 && char.IsWhiteSpace(Text[^1]))) && Flag.Read(options) as string == Text;

    private bool IsQuoted => Text.Length > 1 && Text[0] is '"' or '\'' && Text[^1] == Text[0];
}
