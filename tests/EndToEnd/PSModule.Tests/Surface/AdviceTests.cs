using System.Management.Automation;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Text.RegularExpressions;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Surface;

/// <summary>Checks the commands that the module's messages advise. The messages come from the compiled
/// module, in which the parts of a long text are joined.</summary>
public sealed partial class AdviceTests
{
    /// <summary>The module runs this command itself, and does not export it.</summary>
    private const string PrivateCommand = "Write-KvOutput";

    [Fact]
    public void Each_command_in_a_message_exists_and_has_the_advised_parameters()
    {
        var advised = ReadLiterals().SelectMany(text => Command().Matches(text))
            .Where(match => match.Groups["name"].Value != PrivateCommand).ToList();

        Assert.Contains(advised, match => match.Value == "Import-KvProfile -Force");
        Assert.All(advised, match =>
        {
            var name = match.Groups["name"].Value;
            var command = new CmdletInfo(name, Assert.Contains(name, Commands.Types.AsReadOnly()));
            Assert.All(
                match.Groups["parameter"].Captures,
                parameter => Assert.Contains(parameter.Value, command.Parameters.Keys));
        });
    }

    [GeneratedRegex(@"(?<name>\b[A-Z][a-z]+-Kv[A-Z]\w+)( -(?<parameter>[A-Z]\w+))*")]
    private static partial Regex Command();

    private static List<string> ReadLiterals()
    {
        using var file = new PEReader(File.OpenRead(Commands.Types.Values.First().Assembly.Location));
        var metadata = file.GetMetadataReader();
        List<string> literals = [];
        for (var at = MetadataTokens.UserStringHandle(1); !at.IsNil; at = metadata.GetNextHandle(at))
        {
            literals.Add(metadata.GetUserString(at));
        }

        return literals;
    }
}
