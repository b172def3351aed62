// Generates the module's views during the build: the two .ps1xml files, and the getters that they name.
// usage: MakeViews views.txt FOLDER

using MakeViews;

var (table, folder) = (args[0], args[1]);
try
{
    var types = OutputType.ReadAll(table);
    FormatFile.Build(types).Save(Path.Combine(folder, "Kv.Format.ps1xml"));
    TypesFile.Build(types).Save(Path.Combine(folder, "Kv.Types.ps1xml"));
    File.WriteAllText(Path.Combine(folder, "Getters.g.cs"), Getter.SourceOf(types));
    return 0;
}
catch (InvalidDataException problem)
{
    // MSBuild recognizes this format and reports the line as an error.
    Console.Error.WriteLine($"{Path.GetFullPath(table)}: error: {problem.Message}");
    return 1;
}
