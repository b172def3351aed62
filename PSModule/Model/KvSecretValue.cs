using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Model;

/// <summary>The property Value of a secret's key. A script would take any string, and also null, for the
/// password, so converting this object to text ends the script.</summary>
/// <remarks>For an ordinary object, PowerShell catches what ToString throws, and ends only the
/// statement.</remarks>
[SuppressMessage("Design", "CA1065", Justification = "PowerShell converts any object to text this way.")]
public sealed class KvSecretValue : PSObject, IFormattable, IHiddenValue
{
    /// <summary>What tables show instead of a secret.</summary>
    internal const string Placeholder = "(secret)";

    private readonly KvRow _row;

    internal KvSecretValue(KvRow row)
    {
        _row = row;
        TypeNames.Insert(0, typeof(KvSecretValue).FullName);
        Properties.Add(NewNote());
        Methods.Add(new RefusingMethod(this));
    }

    /// <summary>Fails, because only Get-KvSecret returns the text. Tables, jobs and Export-Clixml skip the
    /// text after this type of exception.</summary>
    public override string ToString() =>
        throw new ExtendedTypeSystemException(Refusal().Message) { WasThrownFromThrowStatement = true };

    string IFormattable.ToString(string? format, IFormatProvider? formatProvider) => ToString();

    KvValueException IHiddenValue.Refusal() => Refusal();

    /// <summary>Returns the value that copies the secret within its cluster.</summary>
    /// <exception cref="KvValueException">The destination is another cluster.</exception>
    internal byte[] ReferenceFor(KvConnection destination)
    {
        const string Advice = "A pipeline does not copy it to another cluster. Leave it out with "
            + "Where-Object IsSecret -NE $true, or copy it with Get-KvSecret and Set-KvKey.";
        return _row.Origin?.HasSameCluster(destination) == true
            ? _row.RawValue
            : throw KvValueException.Secret(_row.Key, Advice);
    }

    /// <summary>Gives scripts this object in place of a property of a row, and returns a note for the
    /// property itself. ConvertTo-Json reads that property, and converts whatever is too deep to
    /// text.</summary>
    internal PSObject Cover(KvRow row, string property)
    {
        AsPSObject(row).Properties.Add(new PSNoteProperty(property, this));
        var note = new PSObject();
        note.Properties.Add(NewNote());
        return note;
    }

    internal KvValueException Refusal() => KvValueException.Secret(_row.Key);

    private PSNoteProperty NewNote() => new("Note", Refusal().Message);

    /// <summary>The method ToString, as the language calls it. A PSCodeMethod would wrap the
    /// exception.</summary>
    private sealed class RefusingMethod : PSMethodInfo
    {
        private readonly KvSecretValue _secret;

        public RefusingMethod(KvSecretValue secret)
        {
            _secret = secret;
            SetMemberName(nameof(ToString));
        }

        public override PSMemberTypes MemberType => PSMemberTypes.CodeMethod;

        public override Collection<string> OverloadDefinitions => ["string ToString()"];

        public override string TypeNameOfValue => typeof(PSMethodInfo).FullName;

        public override PSMemberInfo Copy() => new RefusingMethod(_secret);

        public override object Invoke(params object[] arguments)
        {
            var refusal = _secret.Refusal();
            throw new RuntimeException(refusal.Message, refusal, refusal.ToErrorRecord(null))
            {
                WasThrownFromThrowStatement = true,
            };
        }
    }
}
