using System.Globalization;
using System.Text;

namespace Kv.Client.Core.Locks;

/// <summary>What a client says about itself in the value of its lock's key, such as
/// <c>kv-lock; machine=web1; user=anna</c>. Nothing verifies it. etcd's clients leave the value
/// empty.</summary>
internal sealed class LockNote
{
    /// <summary>Longer fields are cut, because every waiting client reads them.</summary>
    public const int LengthMax = 200;

    public const int BytesMax = 32 * LengthMax;
    public const int HoldersMax = 1_000;
    public const string VariablePrefix = "KV_LOCK_";

    private const string Mark = "kv-lock";
    private const string Separator = "; ";
    private const string TimeFormat = "yyyy-MM-dd'T'HH:mm:ss'Z'";

    private static readonly byte[] Start = Encoding.ASCII.GetBytes(Mark + Separator);

    public string? Machine { get; set; }

    public string? User { get; set; }

    public string? Process { get; set; }

    public string? Reason { get; set; }

    /// <summary>The name under which the claim outlives its process.</summary>
    public string? Owner { get; set; }

    /// <summary>When the client asked for the lock, in UTC by its own clock.</summary>
    public DateTime? Since { get; set; }

    /// <summary>Null for a client that knows no limits, and holds every lock alone.</summary>
    public int? MaxHolders { get; set; }

    /// <summary>Describes this process, unless environment variables say otherwise.</summary>
    public static LockNote OfProcess(string? reason)
    {
        using var process = System.Diagnostics.Process.GetCurrentProcess();
        return new()
        {
            Machine = Variable("MACHINE") ?? Environment.MachineName,
            User = Variable("USER") ?? Environment.UserName,
            Process = Variable("PROCESS") ?? $"{process.ProcessName} {process.Id}",
            Reason = reason is { Length: > 0 } ? reason : Variable("REASON"),
            Since = DateTime.UtcNow,
        };

        static string? Variable(string name) =>
            Environment.GetEnvironmentVariable(VariablePrefix + name) is { Length: > 0 } text ? text : null;
    }

    /// <summary>Names a domain account instead of the system's user. A client learns its principal at its
    /// first login, which may come after it has made the note. Any other value stays unchanged.</summary>
    public static byte[] WithPrincipal(byte[] value, string? principal)
    {
        if (principal is null || Parse(value) is not { } note || note.User != Environment.UserName)
        {
            return value;
        }

        note.User = principal;
        return note.ToBytes();
    }

    /// <summary>Returns null for any other value. Ignores unknown fields.</summary>
    public static LockNote? Parse(byte[] value)
    {
        if (value.Length > BytesMax || !value.Take(Start.Length).SequenceEqual(Start))
        {
            return null;
        }

        var pairs = Encoding.UTF8.GetString(value).Split([Separator], StringSplitOptions.None)
            .Select(pair => pair.Split(['='], 2))
            .Where(pair => pair.Length == 2)
            .ToLookup(pair => pair[0], pair => Uri.UnescapeDataString(pair[1]));
        var (culture, utc) = (CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal);
        return new()
        {
            Machine = Field("machine"),
            User = Field("user"),
            Process = Field("process"),
            Reason = Field("reason"),
            Owner = Field("owner"),
            Since = DateTime.TryParse(Field("since"), culture, utc, out var since) ? since : null,
            MaxHolders = int.TryParse(Field("max"), NumberStyles.None, culture, out var max) ? max : null,
        };

        string? Field(string name) => pairs[name].FirstOrDefault();
    }

    public byte[] ToBytes()
    {
        (string Name, string? Text)[] fields =
        [
            ("machine", Machine),
            ("user", User),
            ("process", Process),
            ("since", Since?.ToString(TimeFormat, CultureInfo.InvariantCulture)),
            ("max", MaxHolders?.ToString(CultureInfo.InvariantCulture)),
            ("owner", Owner),
            ("reason", Reason),
        ];
        var text = new StringBuilder(Mark);
        foreach (var (name, field) in fields.Where(field => field.Text is { Length: > 0 }))
        {
            text.Append(Separator).Append(name).Append('=');
            foreach (var c in field!.Take(LengthMax))
            {
                text.Append(c is '%' or ';' || char.IsControl(c) ? Uri.EscapeDataString($"{c}") : $"{c}");
            }
        }

        return Encoding.UTF8.GetBytes(text.ToString());
    }

    /// <summary>For example, "anna on web1 (pwsh 812): release 7". It may contain any character.</summary>
    public override string ToString() => (User ?? "a client")
        + (Machine is null ? null : $" on {Machine}")
        + (Owner is not null ? $" (owner {Owner})" : Process is not null ? $" ({Process})" : null)
        + (Reason is null ? null : $": {Reason}");
}
