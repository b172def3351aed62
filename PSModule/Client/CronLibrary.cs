using Kv.PowerShell.Client;
using Parser = System.Func<string, string,
    (string Zone, System.Func<System.DateTime, System.DateTime?> After)>;

namespace Kv.Client.Core;

/// <summary>Leads the client core to the class of the same name in Kv.Formats.dll.</summary>
internal static class CronLibrary
{
    public static Parser Parse => field ??= (Parser)PrivateLibraries.Find(typeof(CronLibrary).FullName)
        .GetMethod(nameof(Parse))!.CreateDelegate(typeof(Parser));
}
