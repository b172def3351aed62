namespace Kv.Client.Core.Keys;

/// <summary>.NET's configuration takes several spellings for one setting, so the order of two layers would
/// not decide between them.</summary>
internal static class SettingName
{
    /// <summary>Returns a text that is equal for all spellings of a setting.</summary>
    /// <param name="name">A key or a variable.</param>
    /// <param name="separator">Separates the sections of the name, as a colon also does.</param>
    public static string Of(string name, string separator) => name.Replace(separator, ":").ToUpperInvariant();
}
