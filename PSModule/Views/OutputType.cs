namespace MakeViews;

/// <summary>One block of views.txt, which describes the format.</summary>
internal sealed class OutputType(string name)
{
    private readonly Dictionary<string, List<string>> _lines =
        new[] { "table", "stream", "list", "default", "key", "aliases", "arrays", "hidden", "refusal" }
            .ToDictionary(static word => word, static _ => new List<string>());

    public string Name => name;

    public string FullName => "Kv.PowerShell.Model." + name;

    public Column[] Table => Columns("table");

    public Column[] List => Columns("list");

    public Column[] Aliases => Columns("aliases");

    public bool IsStream => _lines["stream"].Count > 0;

    public bool Wraps => _lines["stream"] switch
    {
        [] or ["wrap"] => true,
        ["cut"] => false,
        _ => throw new InvalidDataException($"The stream of {name} must be 'cut' or 'wrap'."),
    };

    public IReadOnlyList<string> DefaultProperties => _lines["default"];

    public IReadOnlyList<string> KeyProperties => _lines["key"];

    /// <summary>The property that fails when it is printed; null for a type that can be printed.</summary>
    public Getter? Refusal =>
        _lines["refusal"] is [var message] ? new(message + "Text", GetterKind.Refusal, message) : null;

    public IEnumerable<Getter> Getters =>
    [
        .. _lines["arrays"].Select(static array => new Getter(array, GetterKind.Items, array)),
        .. Columns("hidden").Select(static one => new Getter(one.Heading, GetterKind.Internal, one.Property)),
        .. Table.Concat(List).Select(static column => column.Getter).Append(Refusal)
            .OfType<Getter>().Distinct(),
    ];

    public static List<OutputType> ReadAll(string path)
    {
        List<OutputType> types = [];
        foreach (var line in File.ReadLines(path).Where(static line => !line.StartsWith('#')))
        {
            switch (line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            {
                case []:
                    break;
                case [var type] when !line.StartsWith(' '):
                    types.Add(new(type));
                    break;
                case [var word, .. var items]
                    when types is [.., var last] && last._lines.TryGetValue(word, out var known):
                    known.AddRange(items);
                    break;
                default:
                    throw new InvalidDataException($"The line '{line.Trim()}' starts with an unknown word.");
            }
        }

        return types;
    }

    private Column[] Columns(string word) => [.. _lines[word].Select(Column.Parse)];
}
