using System.Globalization;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>No request can overflow a stack of the node, so a debugger moves one of its threads past the end
/// of the stack. Attaching needs root. The tier --native runs this test with the native build.</summary>
[Trait("Tier", "system")]
public sealed class StackOverflowTests
{
    private const int Aborted = 128 + 6;
    private const int Faulted = 128 + 11;

    /// <summary>This thread wakes up every second, even on an idle node.</summary>
    private const string ThreadName = "Kestrel Timer";

    [Fact]
    public async Task A_stack_overflow_ends_a_running_node()
    {
        using var cluster = TestCluster.Plan(1);
        cluster.Nodes[0].Launcher = ["prlimit", "--core=0"];
        var node = cluster.Nodes[0].Start();
        await node.WhenReadyAsync();
        var thread = Directory.GetDirectories($"/proc/{node.Pid}/task").First(IsTimerThread);
        string[] gdb = ["-batch", "-nx", "--readnever", "-p", Path.GetFileName(thread), "-ex"];
        var printed = await Command.TryAsync("gdb", [.. gdb, """printf "\n%lx\n", $sp"""]);
        var stackPointer = Hexadecimal(printed.Output.Split('\n').Single(IsHexadecimal));
        var stackEnd = File.ReadLines($"/proc/{node.Pid}/maps")
            .Select(mapping => Hexadecimal(mapping.Split('-')[0]))
            .Last(start => start <= stackPointer);

        await Command.RunAsync("gdb", [.. gdb, $"set $sp = {stackEnd - 2048}"]);

        // The portable runtime reports the overflow and aborts. The kernel ends the native build.
        Assert.Contains(await node.WhenExitedAsync(), (int[])[Aborted, Faulted]);
    }

    private static bool IsTimerThread(string thread)
    {
        try
        {
            return File.ReadAllText($"{thread}/comm").TrimEnd() == ThreadName;
        }
        catch (IOException)
        {
            // The thread has ended.
            return false;
        }
    }

    private static bool IsHexadecimal(string text) => text.Length > 0 && text.All(char.IsAsciiHexDigit);

    private static ulong Hexadecimal(string text) =>
        ulong.Parse(text, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
}
