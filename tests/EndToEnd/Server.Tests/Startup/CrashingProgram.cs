using Harness;
using Xunit;

namespace ServerTests;

/// <summary>A small native program with kvnode's crash timer, which crashes as its argument says.</summary>
public sealed class CrashingProgram : IAsyncLifetime
{
    private const string Source = """
        using System.Runtime.CompilerServices;
        using Kv.Node.Platform;

        CrashTimer.Install();
        object kept = null;
        Func<int> crash = args[0] switch
        {
            "exception" => () => throw new IOException("unhandled"),
            "overflow" => () => Recurse(),
            "memory" => () => { while (true) kept = new object[] { kept }; },
            _ => () =>
            {
                AppDomain.CurrentDomain.UnhandledException += (_, _) => Thread.Sleep(Timeout.Infinite);
                throw new IOException();
            },
        };
        if (args is [_, "pool"])
        {
            ThreadPool.QueueUserWorkItem(_ => Outermost(crash));
        }
        else
        {
            new Thread(() => Outermost(crash)).Start();
        }

        Thread.Sleep(Timeout.Infinite);

        [MethodImpl(MethodImplOptions.NoInlining)]
        static int Outermost(Func<int> crash) => crash() + 1;
        [MethodImpl(MethodImplOptions.NoInlining)]
        static int Recurse() => Recurse() + 1;
        """;

    private static readonly string Project = $"""
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <TargetFramework>net11.0</TargetFramework>
            <OutputType>Exe</OutputType>
            <ImplicitUsings>enable</ImplicitUsings>
            <AllowUnsafeBlocks>true</AllowUnsafeBlocks>
            <InvariantGlobalization>true</InvariantGlobalization>
            <NuGetAudit>false</NuGetAudit>
            <PublishAot>true</PublishAot>
            <CppCompilerAndLinker>gcc</CppCompilerAndLinker>
          </PropertyGroup>
          <ItemGroup>
            <Compile Include="{DocsPage.Repository}/Node.CSharp/Platform/CrashTimer.cs" />
          </ItemGroup>
          <Import Project="{DocsPage.Repository}/Node.CSharp/CreateDump.targets" />
        </Project>
        """;

    public string Folder { get; } = Directory.CreateTempSubdirectory("kv-crash-").FullName;

    public string Program => Path.Combine(Folder, "out", "crash");

    public async ValueTask InitializeAsync()
    {
        await File.WriteAllTextAsync(Path.Combine(Folder, "crash.csproj"), Project);
        await File.WriteAllTextAsync(Path.Combine(Folder, "Program.cs"), Source);
        await Command.RunAsync("dotnet", "publish", Folder, "-o", $"{Folder}/out", "--disable-build-servers");
    }

    public ValueTask DisposeAsync()
    {
        Directory.Delete(Folder, recursive: true);
        return ValueTask.CompletedTask;
    }
}
