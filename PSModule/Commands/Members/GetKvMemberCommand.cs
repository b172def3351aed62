using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Lists the members of the cluster with their status.</summary>
[Cmdlet(VerbsCommon.Get, "KvMember", DefaultParameterSetName = "Name")]
[OutputType(typeof(KvMember))]
public sealed class GetKvMemberCommand : KvReadCommandBase
{
    private KvMember[] _known = [];
    private KvConnection? _surveyed;

    /// <summary>The names of the members, with wildcards unless they come from piped objects.</summary>
    [Parameter(ParameterSetName = ByConnection, Position = 0)]
    [Parameter(ParameterSetName = "Name", Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [SupportsWildcards]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvMemberCompleter))]
    [NameTransformation]
    public string[]? Name { get; set; }

    /// <summary>The ids of the members, as numbers or in hexadecimal.</summary>
    [Parameter(ParameterSetName = "Id", Mandatory = true, ValueFromPipelineByPropertyName = true)]
    [IdTransformation(IdTransformationAttribute.OfMember)]
    [AllowNull, AllowEmptyCollection]
    [NotEmpty]
    public ulong[]? Id { get; set; }

    /// <summary>Does not request the status of the members.</summary>
    [Parameter]
    public SwitchParameter NoStatus { get; set; }

    private KvMember[] Survey() => NoStatus
        ? Send(MemberSurvey.ListAsync)
        : Send(MemberSurvey.AskWithVersionsAsync);

    private protected override void Read()
    {
        if (_surveyed != Used)
        {
            (_known, _surveyed) = (EndOnFailure(Used, Survey), Used);
        }

        var isExact = IsPiped(nameof(Name)) && !IsPipedPattern(Name![0], () => _known.Any(member => member.Name == Name[0]));
        foreach (var member in MemberMatches.Find(_known, Id, Name ?? ["*"], isExact, Report))
        {
            WriteObject(member);
        }
    }
}
