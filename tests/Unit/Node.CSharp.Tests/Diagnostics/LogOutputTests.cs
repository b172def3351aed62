using System.Text;
using Kv.Node.Diagnostics;
using Xunit;

namespace Kv.Node.Tests.Diagnostics;

public sealed class LogOutputTests
{
    [Fact]
    public async Task Lines_for_a_blocked_output_are_dropped_and_counted()
    {
        // Eight of these fit into memory.
        var line = Encoding.ASCII.GetBytes(new string('x', (1 << 20) - 1) + "\n");
        using var pipe = new Pipe();
        using var output = new LogOutput("stderr", pipe, LogFormat.Of("console"));
        var before = LogOutput.LinesDropped.Value;
        output.Write("first\n"u8);
        await Eventually.Holds(() => pipe.IsBlocked, "the output is blocked");

        for (var i = 0; i < 11; i++)
        {
            output.Write(line);
        }

        Assert.InRange(LogOutput.LinesDropped.Value - before, 3, double.MaxValue);
        pipe.StartReading();
        await Eventually.Holds(() => pipe.Lines.Length == 10, "the remaining lines are written");
        Assert.Equal([5, .. Enumerable.Repeat(line.Length - 1, 8)], pipe.Lines[..^1].Select(text => text.Length));
        Assert.EndsWith("3 log lines dropped: the output stderr was blocked or too slow", pipe.Lines[^1], StringComparison.Ordinal);
    }

    /// <summary>Blocks its writer until it is read.</summary>
    private sealed class Pipe : WriteOnlyStream
    {
        private readonly TaskCompletionSource _reading = new();
        private volatile string _text = "";
        private volatile bool _isBlocked;

        public bool IsBlocked => _isBlocked;

        public string[] Lines => _text.Split('\n')[..^1];

        public void StartReading() => _reading.SetResult();

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            _isBlocked = true;
            _reading.Task.Wait();
            _text += Encoding.UTF8.GetString(buffer);
        }
    }
}
