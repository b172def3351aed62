using System.Xml.Linq;

namespace MakeViews;

/// <summary>Kv.Format.ps1xml: the tables and lists. A type's first view is its default.</summary>
internal static class FormatFile
{
    public static XElement Build(IEnumerable<OutputType> types) =>
        new("Configuration", new XElement("ViewDefinitions", types.SelectMany(Views)));

    private static IEnumerable<XElement> Views(OutputType type)
    {
        if (type.Table.Length > 0)
        {
            yield return View(type, Table(type));
        }

        if (type.List.Length > 0)
        {
            yield return View(type, List(type));
        }

        if (type.Refusal is { } refusal)
        {
            // OutOfBand also selects the view when the object follows others.
            yield return View(type, new XElement("OutOfBand"), Custom(refusal.Name));
        }
    }

    private static XElement View(OutputType type, params XElement[] control) => new(
        "View",
        new XElement("Name", type.Name.Replace("#", "", StringComparison.Ordinal)),
        new XElement("ViewSelectedBy", new XElement("TypeName", type.FullName)),
        control);

    private static XElement Table(OutputType type)
    {
        var row = new XElement(
            "TableRowEntry",
            type.Wraps ? new XElement("Wrap") : null,
            new XElement(
                "TableColumnItems",
                type.Table.Select(static column => new XElement("TableColumnItem", Value(column)))));
        return new(
            "TableControl",
            type.IsStream ? null : new XElement("AutoSize"),
            new XElement("TableHeaders", type.Table.Select(Header)),
            new XElement("TableRowEntries", row));
    }

    private static XElement Header(Column column) => new(
        "TableColumnHeader",
        new XElement("Label", column.Heading),
        Optional("Width", column.Width),
        new XElement("Alignment", column.IsRightAligned ? "Right" : "Left"));

    private static XElement List(OutputType type)
    {
        var items = type.List.Select(static row => new XElement(
            "ListItem",
            row.Heading == row.ShownProperty ? null : new XElement("Label", row.Heading),
            Value(row)));
        var entry = new XElement("ListEntry", new XElement("ListItems", items));
        return new("ListControl", new XElement("ListEntries", entry));
    }

    private static XElement Custom(string property)
    {
        var binding = new XElement("ExpressionBinding", new XElement("PropertyName", property));
        var entry = new XElement("CustomEntry", new XElement("CustomItem", binding));
        return new("CustomControl", new XElement("CustomEntries", entry));
    }

    private static XElement?[] Value(Column column) =>
        [new("PropertyName", column.ShownProperty), Optional("FormatString", column.Format)];

    private static XElement? Optional(string name, object? value) => value is null ? null : new(name, value);
}
