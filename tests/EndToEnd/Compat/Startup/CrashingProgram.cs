using Harness;
using Xunit;

namespace Compat;

/// <summary>A small native program with kvnode's crash handler, which crashes as its argument says.</summary>
public sealed class CrashingProgram : IAsyncLifetime
{
    private const string Source = """
        using System.Runtime.CompilerServices;
        using System.Runtime.InteropServices;
        using Kv.Node.Platform.CrashDumps;

        if (args is [CrashReporter.Argument, var output, var processId, var baseAddress])
        {
            return new CrashReporter(processId, baseAddress).Run(output);
        }

        CrashReporter.RecordUnhandledExceptions();
        try
        {
            Console.WriteLine(args.ElementAtOrDefault(9).Length);
        }
        catch (NullReferenceException)
        {
            Console.WriteLine("caught");
        }

        var calls = 0;
        object kept = null;
        Func<int> crash = args[0] switch
        {
            "exception" => () => throw new Exception("unhandled"),
            "pointer" => () => strlen(8),
            "overflow" or "overflow in main" => () => Recurse(() => 1),
            "overflow in the runtime" => () => Recurse(() => GC.AllocateArray<byte>(1, pinned: true).Length),
            "overflow in libc" => () => Recurse(() => getpwuid(0)),
            "overflow beside a deep stack" => () => BlockAtDepth(5000),
            "overflow by a signal's frame" => () => HandleWithoutStack(10) + Recurse(() => raise(10)),
            "free" => () => free(Marshal.AllocHGlobal(64) + 1),
            "deep exception" => () => Recurse(() => ++calls < 200 ? 1 : throw new IOException("\"é\n")),
            "long message" => () => throw new IOException(new string('x', 99_999)),
            "fail fast" => () => { Environment.FailFast("fatal"); return 1; },
            "abort in the runtime" => () => RhpFallbackFailFast() + 1,
            "hang after an exception" => () =>
            {
                AppDomain.CurrentDomain.UnhandledException += (_, _) => Thread.Sleep(Timeout.Infinite);
                throw new IOException();
            },
            "null" => () => args.ElementAtOrDefault(9).Length,
            "access" => () => Marshal.ReadInt32((nint)1 << 40),
            "memory" => () => { while (true) kept = new object[] { kept }; },
            "call" => () => Marshal.GetDelegateForFunctionPointer<Native>(8)(),
            var number => () => raise(int.Parse(number)),
        };
        if (args[0] == "overflow in main")
        {
            return Outermost(crash);
        }

        var thread = new Thread(() => Outermost(crash));
        thread.Start();
        thread.Join();
        return 0;

        [MethodImpl(MethodImplOptions.NoInlining)]
        static int Outermost(Func<int> crash) => crash() + 1;
        [MethodImpl(MethodImplOptions.NoInlining)]
        static int Recurse(Func<int> step) => step() * Descend(step);
        [MethodImpl(MethodImplOptions.NoInlining)]
        static int Descend(Func<int> step) => Recurse(step) + 1;
        static int BlockAtDepth(int depth) => Recurse(() =>
        {
            if (--depth == 0)
            {
                new Thread(() => Outermost(() => Recurse(() => 1))).Start();
                Thread.Sleep(Timeout.Infinite);
            }

            return 1;
        });
        static int HandleWithoutStack(int number) =>
            signal(number, NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "getpid"));
        [DllImport("libc")] static extern int signal(int number, nint handler);
        [DllImport("libc")] static extern int free(nint block);
        [DllImport("libc")] static extern int getpwuid(int user);
        [DllImport("libc")] static extern int strlen(nint text);
        [DllImport("libc")] static extern int raise(int signal);
        [DllImport("crash-dumps")] static extern int RhpFallbackFailFast();
        delegate int Native();
        """;

    private static readonly string Project = $"""
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <TargetFramework>net10.0</TargetFramework>
            <OutputType>Exe</OutputType>
            <ImplicitUsings>enable</ImplicitUsings>
            <Nullable>annotations</Nullable>
            <InvariantGlobalization>true</InvariantGlobalization>
            <NuGetAudit>false</NuGetAudit>
            <PublishAot>true</PublishAot>
            <CppCompilerAndLinker>gcc</CppCompilerAndLinker>
          </PropertyGroup>
          <ItemGroup>
            <Compile Include="{DocsPage.Repository}/Node.CSharp/Platform/CrashDumps/*.cs" />
            <LinkerArg Include="-Wall;-Wextra;-Werror;-fanalyzer" />
          </ItemGroup>
          <Import Project="{DocsPage.Repository}/Node.CSharp/Platform/CrashDumps/CrashDumps.targets" />
        </Project>
        """;

    public string Folder { get; } = Directory.CreateTempSubdirectory("kv-crash-").FullName;

    /// <summary>A link in another folder, as for an installed service.</summary>
    public string Link => Path.Combine(Folder, "link");

    public async Task InitializeAsync()
    {
        await File.WriteAllTextAsync(Path.Combine(Folder, "crash.csproj"), Project);
        await File.WriteAllTextAsync(Path.Combine(Folder, "Program.cs"), Source);
        await Command.RunAsync("dotnet", "publish", Folder, "-o", $"{Folder}/out", "--disable-build-servers");
        File.CreateSymbolicLink(Link, "out/crash");
    }

    public Task DisposeAsync()
    {
        Directory.Delete(Folder, recursive: true);
        return Task.CompletedTask;
    }
}
