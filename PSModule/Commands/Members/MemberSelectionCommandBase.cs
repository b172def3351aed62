using System;
using System.Collections.Generic;
using System.Management.Automation;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that change members, selected by name or id, or from the pipeline.</summary>
public abstract class MemberSelectionCommandBase : KvConnectedCommandBase
{
    private KvMember[] _known = [];
    private KvConnection? _knownFrom;

    /// <summary>The names of the members, with wildcards unless they are piped.</summary>
    [Parameter(ParameterSetName = "Name", Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [SupportsWildcards]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvMemberCompleter))]
    public string[]? Name { get; set; }

    /// <summary>The ids of the members, as numbers or in hexadecimal.</summary>
    [Parameter(ParameterSetName = "Id", Mandatory = true, ValueFromPipelineByPropertyName = true)]
    [IdTransformation(IdTransformationAttribute.OfMember, IsList = true)]
    [AllowNull, AllowEmptyCollection]
    [NotEmpty]
    public ulong[]? Id { get; set; }

    /// <summary>Members from Get-KvMember.</summary>
    [Parameter(ParameterSetName = "InputObject", Mandatory = true, ValueFromPipeline = true)]
    [AllowNull, AllowEmptyCollection]
    [NotEmpty]
    public KvMember[]? InputObject { get; set; }

    /// <summary>Returns the members after the change; removed members as they were before.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    private protected override bool FollowsInput => true;

    private protected override void ProcessItem() => ForEach(Selected(), Change);

    private protected abstract void Change(KvMember member);

    private IEnumerable<KvMember> Selected()
    {
        if (InputObject is not null)
        {
            return InputObject;
        }

        if (_knownFrom != Used)
        {
            var members = EndOnFailure(Used, () => Send(MemberSurvey.ListAsync));
            (_known, _knownFrom) = (Array.ConvertAll(members, WithOrigin), Used);
        }

        return MemberMatches.Find(_known, Id, Name ?? [], IsPiped(nameof(Name)), Report);
    }
}
