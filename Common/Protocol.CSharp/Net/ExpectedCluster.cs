// The PowerShell module also compiles this file, so it is limited to .NET Standard 2.0.
using System.Globalization;
using System.Text.RegularExpressions;

namespace Kv.Common.Net;

/// <summary>A client with a profile names its cluster in every call, and members of other clusters refuse
/// the call before it runs. A cluster that has replaced the named one says so in its refusal.</summary>
internal static class ExpectedCluster
{
    /// <summary>The request header. etcd ignores it.</summary>
    public const string Header = "kv-cluster-id";

    private const string RefusalStart = "etcdserver: this member belongs to cluster ";
    private const string Replaces = ", which replaces cluster ";
    private const string Differs = ", not to cluster ";

    public static string Format(ulong id) => id.ToString("x", CultureInfo.InvariantCulture);

    public static bool TryParse(string text, out ulong id) =>
        ulong.TryParse(text, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out id);

    /// <summary>Returns the error of a member of one cluster for a call that names another.</summary>
    public static string Refusal(ulong own, ulong named, bool isSuccessor) =>
        RefusalStart + Format(own) + (isSuccessor ? Replaces : Differs) + Format(named);

    /// <summary>True if a member has refused a call because of its header. The call had no effect.</summary>
    public static bool IsRefusal(string error) => error.Contains(RefusalStart);

    /// <summary>Returns the arguments of <see cref="Refusal"/>; null for any other error.</summary>
    public static (ulong Own, ulong Named, bool IsSuccessor)? ParseRefusal(string error)
    {
        var parts = Regex.Match(error, $"{RefusalStart}([0-9a-f]+)({Replaces}|{Differs})([0-9a-f]+)").Groups;
        return TryParse(parts[1].Value, out var own) && TryParse(parts[3].Value, out var named)
            ? (own, named, parts[2].Value == Replaces)
            : null;
    }
}
