using System.CommandLine;

namespace Kv.Ctl.CommandLine;

/// <summary>Refuses command lines in which a value would be dropped. Under the name etcdctl, the last value
/// of a flag counts, and an empty value is the default, as in etcdctl.</summary>
internal static class FlagRules
{
    /// <summary>Returns the flags on the command line, including the global ones.</summary>
    public static IEnumerable<Flag> Given(ParseResult parsed) => HelpText.Path(parsed.CommandResult.Command)
        .SelectMany(part => part.Options).OfType<Flag>().Where(flag => flag.IsGiven(parsed));

    /// <exception cref="CtlException">A flag has different values, or an empty one.</exception>
    public static void Check(ParseResult parsed)
    {
        if (ProgramName.IsEtcdctl)
        {
            return;
        }

        foreach (var flag in Given(parsed))
        {
            // The messages omit the values, which may be passwords.
            var values = parsed.GetResult(flag)!.Tokens.Select(token => token.Value).Distinct().ToList();
            Invocation.Require(
                flag.IsList || values.Count == 1,
                $"{flag.Name} takes one value, but is given with {values.Count} different ones: keep one");
            Invocation.Require(
                !flag.NeedsText || values is not [""],
                $"{flag.Name} is empty: check that its variable is set, or omit the flag");
        }
    }
}
