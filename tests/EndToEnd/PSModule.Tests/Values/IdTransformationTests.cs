// Tests the different notations of ids.

using System.Management.Automation;
using Kv.PowerShell.Commands;

namespace PSModule.Tests.Values;

public sealed class IdTransformationTests
{
    private static readonly IdTransformationAttribute OfMember = new("MemberId");
    private static readonly IdTransformationAttribute OfLease = new("LeaseId");

    [Theory]
    [InlineData("0x1f", 0x1fUL)]
    [InlineData("8e9e05c52164694d", 0x8e9e05c52164694dUL)]
    [InlineData("10276657743932975437", 0x8e9e05c52164694dUL)]
    [InlineData("7587895011111111", 0x7587895011111111UL)]
    [InlineData(" 12 ", 12UL)]
    public void Text_is_hexadecimal_if_it_looks_so(string text, ulong id) => Assert.Equal(id, OfMember.Transform(null!, text));

    /// <summary>PowerShell parses 0x8e9e05c52164694d and 0x8e9e05c5 as negative numbers.</summary>
    [Theory]
    [InlineData(unchecked((long)0x8e9e05c52164694dUL), 0x8e9e05c52164694dUL)]
    [InlineData(unchecked((int)0x8e9e05c5U), 0x8e9e05c5UL)]
    [InlineData(7L, 7UL)]
    public void The_highest_bit_of_a_number_is_no_sign(object literal, ulong id) => Assert.Equal(id, OfMember.Transform(null!, literal));

    /// <summary>Clients can choose such ids for their leases.</summary>
    [Theory]
    [InlineData("fffffffffffffffb", -5L)]
    [InlineData(-5L, -5L)]
    [InlineData("694d85fbb0b0b0b0", 0x694d85fbb0b0b0b0L)]
    public void Ids_of_leases_have_a_sign(object given, long id) => Assert.Equal(id, OfLease.Transform(null!, given));

    [Theory]
    [InlineData("node")]
    [InlineData("")]
    [InlineData("-1")]
    [InlineData(7)]
    public void What_is_no_text_of_an_id_is_left_to_the_binder(object value) => Assert.Equal(value, OfMember.Transform(null!, value));

    [Fact]
    public void Lists_are_taken_item_by_item() => Assert.Equal(
        new object[] { 10UL, 7UL }, (object[])OfMember.Transform(null!, new object[] { "0xa", 7L })!);

    [Fact]
    public void An_object_has_the_id_in_a_property()
    {
        var row = new PSObject();
        row.Properties.Add(new PSNoteProperty("LeaseId", 12L));
        Assert.Equal(12L, OfLease.Transform(null!, row));
        Assert.Same(row, OfMember.Transform(null!, row));
    }
}
