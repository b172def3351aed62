using System.Xml.Linq;

namespace PSModule.Tests.Help;

/// <summary>Reads the help file directly, since Get-Help takes a tenth of a second for each command.</summary>
internal static class HelpFile
{
    public static XNamespace Maml { get; } = "http://schemas.microsoft.com/maml/2004/10";

    public static XNamespace Command { get; } = "http://schemas.microsoft.com/maml/dev/command/2004/10";

    private static XElement Root { get; } = XDocument.Load(Path.Combine(AppContext.BaseDirectory, "en-US", "Kv.dll-Help.xml")).Root!;

    /// <summary>The help of each command.</summary>
    public static IReadOnlyDictionary<string, XElement> Pages { get; } =
        Root.Elements().ToDictionary(static page => page.Element(Command + "details")!.Element(Command + "name")!.Value);

    public static IEnumerable<string> Code => Root.Descendants(Dev + "code").Select(static code => code.Value);

    private static XNamespace Dev => "http://schemas.microsoft.com/maml/dev/2004/10";

    public static string Synopsis(string command) => Text(Pages[command].Element(Command + "details")!);

    /// <summary>The text of an element's description.</summary>
    public static string Text(XElement element) => element.Element(Maml + "description")?.Value.Trim() ?? string.Empty;
}
