using Kv.PowerShell.Libraries;

namespace Kv.Client.Core.Tasks;

/// <summary>Leads the client core to the class of the same name in Kv.Formats.dll.</summary>
internal static class CronLibrary
{
    public static Func<string, Func<DateTime, DateTime?>> Parse =>
        field ??= Find<Func<DateTime, DateTime?>>(nameof(Parse));

    public static Func<string, (string Name, TimeZoneInfo Rules)> FindZone =>
        field ??= Find<(string, TimeZoneInfo)>(nameof(FindZone));

    private static Func<string, T> Find<T>(string method) =>
        (Func<string, T>)PrivateLibraries.Find(typeof(CronLibrary).FullName)
            .GetMethod(method)!.CreateDelegate(typeof(Func<string, T>));
}
