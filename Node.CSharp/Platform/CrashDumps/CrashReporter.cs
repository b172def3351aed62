using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Kv.Node.Platform.CrashDumps;

/// <summary>Completes the log, report and dump of a crashed native process. That process cannot run managed
/// code, so it starts the program again, which has the same methods at another base address.</summary>
/// <param name="processId">The crashed process, which waits for this one.</param>
/// <param name="baseAddress">Its base address, in hexadecimal.</param>
internal sealed partial class CrashReporter(string processId, string baseAddress)
{
    public const string Argument = "--report-crash";

    private const string ManagedException = "0x05000000";

    /// <summary>The handle is a link_map, which starts with the base address.</summary>
    private readonly long _shift =
        Marshal.ReadInt64(NativeLibrary.GetMainProgramHandle()) - Convert.ToInt64(baseAddress, 16);

    [GeneratedRegex("%.")]
    private static partial Regex Placeholder { get; }

    /// <summary>Lets the report of this process name an unhandled exception.</summary>
    public static void RecordUnhandledExceptions() => AppDomain.CurrentDomain.UnhandledException += (_, e) =>
    {
        var error = (Exception)e.ExceptionObject;
        var text = $"0x{Unsafe.As<Exception, long>(ref error):x} 0x{error.HResult:x} {error.GetType()}\0";
        RecordException(Encoding.UTF8.GetBytes(text));
    };

    /// <param name="output">What to complete: "log", "report" or "dump".</param>
    public int Run(string output)
    {
        try
        {
            var (exception, addresses) = ReadInput();
            switch (output)
            {
                case "log":
                    Print(addresses);
                    break;
                case "report":
                    UpdateReport(FindFile(".crashreport.json"), exception, addresses);
                    break;
                case "dump":
                    AddStacks(FindFile(""), addresses);
                    break;
            }

            return 0;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            System.Console.Error.WriteLine($"kvnode: cannot update the crash {output}: {error.Message}");
            return 1;
        }
    }

    [DllImport("crash-dumps", EntryPoint = "record_exception")]
    private static extern void RecordException(byte[] text);

    [UnsafeAccessor(UnsafeAccessorKind.Constructor)]
    private static extern StackFrame CreateFrame(nint address, bool needFileInfo);

    /// <summary>The standard input has the exception if there is one, a zero byte, and addresses. For a
    /// dump, these are pairs of start and end. Otherwise they are the stack, innermost first.</summary>
    private static (string Exception, long[] Addresses) ReadInput()
    {
        using var stream = new MemoryStream();
        System.Console.OpenStandardInput().CopyTo(stream);
        var input = stream.ToArray().AsSpan();
        var end = input.IndexOf((byte)0);
        var addresses = MemoryMarshal.Cast<byte, long>(input[(end + 1)..]).ToArray();
        return (Encoding.UTF8.GetString(input[..end]), addresses);
    }

    private static long Address(JsonNode? frame) => Convert.ToInt64((string?)frame!["native_address"], 16);

    private string? FindMethod(long address)
    {
        var frame = CreateFrame((nint)(address + _shift), needFileInfo: false);
        return DiagnosticMethodInfo.Create(frame) is null
            ? null
            : frame.ToString().Split([" + 0x", " at offset "], StringSplitOptions.None)[0];
    }

    private void Print(long[] stack)
    {
        foreach (var (address, count) in stack.CountBy(address => address))
        {
            if (FindMethod(address) is { } method)
            {
                System.Console.Error.WriteLine($"   at {method}{(count > 1 ? $" ({count} times)" : "")}");
            }
        }
    }

    /// <summary>Expands the dump's name like createdump, which adds no slash to TMPDIR.</summary>
    private string FindFile(string suffix)
    {
        var template = Environment.GetEnvironmentVariable("DOTNET_DbgMiniDumpName") is { Length: > 0 } name
            ? name
            : (Environment.GetEnvironmentVariable("TMPDIR") ?? "/tmp/") + "coredump.%p";
        var dump = Placeholder.Replace(template, placeholder => placeholder.Value switch
        {
            "%p" or "%d" => processId,
            "%e" => File.ReadAllText($"/proc/{processId}/comm").TrimEnd('\n'),
            "%h" => File.ReadAllText("/proc/sys/kernel/hostname").TrimEnd('\n'),
            "%t" => "??????????",
            _ => "%",
        });
        var pattern = new FileInfo(dump + suffix);
        return Directory.GetFiles(pattern.DirectoryName!, pattern.Name).MaxBy(File.GetLastWriteTimeUtc)
            ?? throw new FileNotFoundException($"{pattern} does not exist");
    }

    private void AddStacks(string path, long[] ranges)
    {
        using var memory = File.OpenHandle($"/proc/{processId}/mem");
        foreach (var (start, end) in ranges.Chunk(2).Select(range => (range[0], range[1])))
        {
            var stack = new byte[end - start];
            var length = RandomAccess.Read(memory, stack, start);
            CoreFile.AddMemory(path, start, stack[..length]);
        }
    }

    private void UpdateReport(string path, string exception, long[] stack)
    {
        var text = File.ReadAllText(path);
        if (!text.Contains(baseAddress, StringComparison.Ordinal))
        {
            throw new IOException($"{path} has no frames of this process");
        }

        var report = JsonNode.Parse(text)!;
        foreach (var thread in report["payload"]!["threads"]!.AsArray())
        {
            var frames = thread!["stack_frames"]!.AsArray();
            if ((string?)thread["crashed"] == "true")
            {
                if (exception.Split(' ', 3) is [var instance, var code, var type])
                {
                    report["parameters"]!["ExceptionType"] = ManagedException;
                    thread["managed_exception_object"] = instance;
                    thread["managed_exception_type"] = type;
                    thread["managed_exception_hresult"] = code;
                }

                // createdump's walk ends early in a deep stack, and in some system code.
                var outer = stack.Except(frames.Select(Address)).Where(one => FindMethod(one) is not null);
                foreach (var address in outer.ToArray())
                {
                    frames.Add((JsonNode)new JsonObject { ["native_address"] = $"0x{address:x}" });
                }
            }

            foreach (var frame in frames)
            {
                if (FindMethod(Address(frame)) is { } method)
                {
                    thread["is_managed"] = "true";
                    frame!["is_managed"] = "true";
                    frame["method_name"] = method;
                }
            }
        }

        using var file = File.Create(path);
        using var writer = new Utf8JsonWriter(
            file, new() { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
        report.WriteTo(writer);
    }
}
