using Harness;
using Xunit;

namespace Compat;

/// <summary>A small native program with kvnode's crash handler, which crashes as its argument says.</summary>
public sealed class CrashingProgram : IAsyncLifetime
{
    private const string Source = """
        using System.Runtime.InteropServices;

        try
        {
            Console.WriteLine(args.ElementAtOrDefault(9).Length);
        }
        catch (NullReferenceException)
        {
            Console.WriteLine("caught");
        }

        Func<int> crash = args[0] switch
        {
            "exception" => () => throw new Exception("unhandled"),
            "pointer" => () => strlen(8),
            "overflow" => () => Recurse(1),
            var signal => () => raise(int.Parse(signal)),
        };
        new Thread(() => crash()).Start();

        static int Recurse(int depth) => Recurse(depth + 1) * Recurse(depth + 2);
        [DllImport("libc")] static extern int strlen(nint text);
        [DllImport("libc")] static extern int raise(int signal);
        """;

    private static readonly string Project = $"""
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <TargetFramework>net10.0</TargetFramework>
            <OutputType>Exe</OutputType>
            <ImplicitUsings>enable</ImplicitUsings>
            <InvariantGlobalization>true</InvariantGlobalization>
            <NuGetAudit>false</NuGetAudit>
            <PublishAot>true</PublishAot>
            <CppCompilerAndLinker>gcc</CppCompilerAndLinker>
          </PropertyGroup>
          <ItemGroup>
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
