using System;
using System.Globalization;
using System.Linq;

namespace Kv.Common.Net;

/// <summary>The token of a login with a domain account. Clients read its names. A member accepts the token
/// only if the log contains the token's digest, so no field can be changed.</summary>
/// <param name="User">The Kv user.</param>
/// <param name="Principal">The domain account, such as anna@CORP.EXAMPLE.</param>
/// <param name="Rule">The principal or group in the rule that has admitted the account.</param>
/// <param name="Expiry">The end of the login, in seconds since 1970.</param>
internal sealed record DomainToken(string User, string Principal, string Rule, long Expiry)
{
    /// <summary>The scheme in front of a ticket, in a header and in the password of a gRPC login.</summary>
    public const string Scheme = "Negotiate";

    /// <summary>The route for clients whose HTTP library gets the ticket.</summary>
    public const string Route = "/kv/kerberos";

    /// <summary>Browsers allow this character in the name of a WebSocket protocol, where the console sends
    /// its token.</summary>
    public const char Separator = '+';

    private const string Mark = "kerberos";

    public static bool IsOne(string? text) =>
        text is not null && text.StartsWith(Mark + "+", StringComparison.Ordinal);

    /// <summary>Returns null for any other text. Does not verify the token.</summary>
    public static DomainToken? Parse(string? text)
    {
        var fields = IsOne(text) ? text!.Split(Separator).Select(Uri.UnescapeDataString).ToArray() : [];
        return fields.Length > 4
            && long.TryParse(fields[4], NumberStyles.None, CultureInfo.InvariantCulture, out var expiry)
            ? new(fields[1], fields[2], fields[3], expiry)
            : null;
    }

    /// <param name="secret">Random text, which keeps others from guessing the token.</param>
    public string Format(string secret)
    {
        string[] fields =
            [Mark, User, Principal, Rule, Expiry.ToString(CultureInfo.InvariantCulture), secret];
        return string.Join($"{Separator}", fields.Select(Uri.EscapeDataString));
    }
}
