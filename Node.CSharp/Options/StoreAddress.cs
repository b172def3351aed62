using System.Security.Cryptography.X509Certificates;

namespace Kv.Node.Options;

/// <summary>The value of <c>--cert-store</c>.</summary>
internal sealed record StoreAddress(StoreLocation Location, string Name)
{
    /// <summary>Also accepts PowerShell's form, Cert:\LocalMachine\My.</summary>
    /// <exception cref="FormatException">The text names no store.</exception>
    public static StoreAddress Parse(string text)
    {
        var parts = text.Trim().Split(['/', '\\'], StringSplitOptions.RemoveEmptyEntries)
            .SkipWhile(part => part.Equals("Cert:", StringComparison.OrdinalIgnoreCase)).ToArray();
        return (parts.Length == 2 ? parts[0].ToLowerInvariant() : null) switch
        {
            "localmachine" => new(StoreLocation.LocalMachine, parts[1]),
            "currentuser" => new(StoreLocation.CurrentUser, parts[1]),
            _ => throw new FormatException("expected LocalMachine/NAME or CurrentUser/NAME, usually with My"),
        };
    }

    public override string ToString() =>
        $"{(Location == StoreLocation.LocalMachine ? "LocalMachine" : "CurrentUser")}/{Name}";
}
