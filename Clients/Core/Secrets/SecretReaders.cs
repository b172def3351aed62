using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Secrets;

/// <summary>Presents the facts about secrets in the same way for all clients.</summary>
internal static class SecretReaders
{
    /// <summary>The name of a caller while authentication is disabled.</summary>
    public const string Anyone = "(anyone)";

    /// <summary>Returns the users and the accounts behind them, so that a search finds either.</summary>
    public static string[] ListReaders(this SecretInfo secret) =>
    [
        .. secret.Readers.Select(UserOf)
            .Union(secret.Readers.Select(reader => reader.Principal).Where(name => name.Length > 0)),
    ];

    /// <summary>Returns the account behind the author, or else the user; null if neither is known.</summary>
    public static string? NameAuthor(this SecretInfo secret) => secret.Author switch
    {
        null => null,
        { Principal: { Length: > 0 } principal } => principal,
        var author => UserOf(author),
    };

    public static DateTimeOffset? TimeOf(long milliseconds) =>
        milliseconds > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(milliseconds) : null;

    /// <summary>Returns a warning for each reason why lists may be incomplete. A filter for one reader would
    /// otherwise hide exactly those secrets.</summary>
    public static IEnumerable<string> DescribeDoubts(IEnumerable<SecretInfo> secrets) =>
        from secret in secrets
        where secret.Doubt.Length > 0
        group secret by secret.Doubt into same
        let others = same.Count() > 1 ? $" and {same.Count() - 1} more" : ""
        select $"The readers of '{KvText.Decode(same.First().Key)}'{others} may be incomplete: {same.Key}.";

    private static string UserOf(SecretReader reader) => reader.User.Length > 0 ? reader.User : Anyone;
}
