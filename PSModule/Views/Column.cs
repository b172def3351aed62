namespace MakeViews;

/// <summary>A column of a table, or a row of a list.</summary>
internal sealed record Column(string Heading, string Property)
{
    /// <summary>Computes the text of the column; null if the column shows the property as it is.</summary>
    public Getter? Getter { get; init; }

    public string? Format { get; init; }

    public bool IsRightAligned { get; init; }

    public int? Width { get; init; }

    public string ShownProperty => Getter?.Name ?? Property;

    public static Column Parse(string text)
    {
        var parts = text.Split(':');
        var names = parts[0].Split('=', 2);
        return parts.Skip(1).Aggregate(new Column(names[0], names[^1]), Apply);
    }

    private static Column Apply(Column column, string option) => option switch
    {
        "line" => column with { Getter = new(column.Property + "Text", GetterKind.Line, column.Property) },
        "state" => column with { Getter = new(column.Property + "Text", GetterKind.State, column.Property) },
        "time" => column with { Format = "{0:yyyy-MM-dd HH:mm:ss}" },
        "padded" => column with { Format = "{0,19}" },
        "right" => column with { IsRightAligned = true },
        _ when int.TryParse(option, out var width) => column with { Width = width },
        _ => throw new InvalidDataException($"{column.Heading} has the unknown option '{option}'."),
    };
}
