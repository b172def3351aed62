using System.Text.Json;
using Kv.Node.Api.Inventories;
using Kv.Node.Options;
using Kv.Node.Platform;

namespace Kv.Node.Hosting.Commands;

/// <summary><c>kvnode snapshot inventory</c>: prints the <see cref="Inventory"/> of a snapshot.</summary>
internal static class InventoryCommand
{
    private const string Summary = """
        Prints the users, roles, locks and members of a snapshot as JSON, without password hashes.
        """;

    /// <exception cref="OptionsException">The arguments are invalid.</exception>
    /// <exception cref="StorageException">The file cannot be read, or is damaged.</exception>
    public static int Run(IReadOnlyList<string> arguments)
    {
        var syntax = new CommandSyntax("snapshot inventory", Summary, []);
        if (syntax.Parse(arguments) is not { } path)
        {
            System.Console.Out.Write(syntax.Render());
            return 0;
        }

        var inventory = SnapshotInventory.Read(new PhysicalDisk(), path);
        System.Console.Out.WriteLine(JsonSerializer.Serialize(inventory, InventoryJson.Default.Inventory));
        return 0;
    }
}
