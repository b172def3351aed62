using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Kv.Node.Platform.CrashDumps;

/// <summary>Names the methods on the stacks of a crashed native process. That process cannot run managed
/// code, so it starts the program again, which has the same methods at another base address.</summary>
/// <param name="processId">The crashed process, which waits for this one.</param>
/// <param name="baseAddress">Its base address, in hexadecimal.</param>
internal sealed partial class CrashReporter(string processId, string baseAddress)
{
    public const string Argument = "--report-crash";

    /// <summary>The handle is a link_map, which starts with the base address.</summary>
    private readonly long _shift =
        Marshal.ReadInt64(NativeLibrary.GetMainProgramHandle()) - Convert.ToInt64(baseAddress, 16);

    [GeneratedRegex("%.")]
    private static partial Regex Placeholder { get; }

    /// <param name="output">"log" prints the stack, and "json" updates the crash report.</param>
    public int Run(string output)
    {
        try
        {
            if (output == "log")
            {
                Print(ReadStack());
            }
            else if (FindReport() is { } path)
            {
                UpdateReport(path, ReadStack());
            }

            return 0;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            System.Console.Error.WriteLine($"kvnode: cannot update the crash report: {error.Message}");
            return 1;
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Constructor)]
    private static extern StackFrame CreateFrame(nint address, bool needFileInfo);

    private static string? Setting(string name) =>
        Environment.GetEnvironmentVariable($"DOTNET_{name}") is { Length: > 0 } value ? value : null;

    /// <summary>The standard input has the crashed thread's addresses, innermost first.</summary>
    private static long[] ReadStack()
    {
        using var input = new MemoryStream();
        System.Console.OpenStandardInput().CopyTo(input);
        return MemoryMarshal.Cast<byte, long>(input.ToArray()).ToArray();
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

    /// <summary>Expands the dump's name like createdump.</summary>
    private string? FindReport()
    {
        if (Setting("EnableCrashReport") != "1" && Setting("EnableCrashReportOnly") != "1")
        {
            return null;
        }

        var template = Setting("DbgMiniDumpName") ?? Path.Combine(Path.GetTempPath(), "coredump.%p");
        var dump = Placeholder.Replace(template, placeholder => placeholder.Value switch
        {
            "%p" or "%d" => processId,
            "%e" => File.ReadAllText($"/proc/{processId}/comm").TrimEnd('\n'),
            "%h" => File.ReadAllText("/proc/sys/kernel/hostname").TrimEnd('\n'),
            "%t" => "*",
            _ => "%",
        });
        var pattern = new FileInfo($"{dump}.crashreport.json");
        return Directory.GetFiles(pattern.DirectoryName!, pattern.Name).MaxBy(File.GetLastWriteTimeUtc);
    }

    private void UpdateReport(string path, long[] stack)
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
