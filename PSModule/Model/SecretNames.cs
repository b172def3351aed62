using System.Text.RegularExpressions;

namespace Kv.PowerShell.Model;

/// <summary>Guesses which values must stay out of tables of differences, which end up in the logs of
/// pipelines.</summary>
internal static class SecretNames
{
    public const string Mask = "********";

    private const string Words =
        "passw|passphrase|pwd|secret|token|credential|authorization|pfx|pkcs12|keystore"
        + "|(api|access|account|private|signing|encryption|ssh)[-_. /]?key";

    private static readonly Regex Name = new(
        $@"{Words}|connection[-_. ]?string|(^|[-_./:])(pass|pw|key|dsn|auth)\z|(?-i:[a-z](Pass|Key))\z",
        RegexOptions.IgnoreCase);

    /// <summary>A setting inside a value, a URL with a password or a signature, a private key, or a secret
    /// of the vault, which may have any prefix.</summary>
    private static readonly Regex Content = new(
        $@"({Words})\w{{0,20}}[""']?\s{{0,4}}[:=]|://[^\s/:@]{{0,100}}:[^\s/@]{{1,200}}@|PRIVATE KEY-----"
        + @"|[?&]sig=|(?-i:""Type"":""(String|SecureString|PSCredential|ByteArray|Hashtable)"")",
        RegexOptions.IgnoreCase);

    /// <summary>A boolean, or a number such as a lifetime. Six digits may be a password.</summary>
    private static readonly Regex Harmless =
        new(@"^(true|false|-?[0-9]{1,5}(\.[0-9]{1,2})?)\z", RegexOptions.IgnoreCase);

    public static bool IsHarmless(byte[] value) => Harmless.IsMatch(KvText.Decode(value));

    public static bool Suggest(string key, params byte[]?[] values) =>
        Name.IsMatch(key) || values.Any(value => value is not null && Content.IsMatch(KvText.Decode(value)));
}
