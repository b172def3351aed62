using System.Xml.Linq;

namespace MakeViews;

/// <summary>Kv.Types.ps1xml: the members that PowerShell adds to the classes.</summary>
internal static class TypesFile
{
    public static XElement Build(IEnumerable<OutputType> types) => new(
        "Types",
        from type in types
        let members = Members(type)
        where members.HasElements
        select new XElement("Type", new XElement("Name", type.FullName), members));

    private static XElement Members(OutputType type) =>
        new("Members", type.Getters.Select(CodeProperty), type.Aliases.Select(Alias), StandardMembers(type));

    private static XElement CodeProperty(Getter getter) => new(
        "CodeProperty",
        getter.IsHidden ? new XAttribute("IsHidden", true) : null,
        new XElement("Name", getter.Name),
        new XElement(
            "GetCodeReference",
            new XElement("TypeName", Getter.Class),
            new XElement("MethodName", getter.Method)));

    private static XElement Alias(Column alias) => new(
        "AliasProperty",
        new XElement("Name", alias.Heading),
        new XElement("ReferencedMemberName", alias.Property));

    private static XElement? StandardMembers(OutputType type)
    {
        var sets = new XElement(
            "Members",
            PropertySet("DefaultDisplayPropertySet", type.DefaultProperties),
            PropertySet("DefaultKeyPropertySet", type.KeyProperties));
        return sets.HasElements ? new("MemberSet", new XElement("Name", "PSStandardMembers"), sets) : null;
    }

    private static XElement? PropertySet(string name, IReadOnlyList<string> properties)
    {
        var names = new XElement(
            "ReferencedProperties", properties.Select(static property => new XElement("Name", property)));
        return names.HasElements ? new("PropertySet", new XElement("Name", name), names) : null;
    }
}
