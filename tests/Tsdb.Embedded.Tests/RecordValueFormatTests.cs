using System.Numerics;
using Tsdb.Model.Records;
using Tsdb.Testing.Files;

namespace Tsdb.Embedded.Tests;

/// <summary>Holds the stored forms of record values to the golden example of docs/formats/records.md.</summary>
public sealed class RecordValueFormatTests
{
    private static readonly DateTime Noon = new DateTime(2026, 1, 2, 12, 0, 0).AddTicks(5_000_001);

    private static readonly object[] Values =
    [
        (sbyte)-7, (byte)7, (short)-7, (ushort)7, -7, 7u, long.MinValue, ulong.MaxValue, (nint)(-7), (nuint)7, (Int128)(-7), (UInt128)7, new BigInteger(-7),
        (Half)0.1, 21.1f, 21.1, 1e21, 1e-7, 19.90m, true, false, "a b", 'x', new Guid("0F8FAD5B-D9CB-469F-A165-70867728950E"), new byte[] { 1, 255 },
        new Uri("https://example.org/a?b"), new Version(1, 2, 3), DayOfWeek.Monday, (DayOfWeek)(-1), FileShare.Read | FileShare.Delete,
        new TimeSpan(1, 2, 3, 4, 500), TimeSpan.FromSeconds(-2), DateOnly.FromDateTime(Noon), TimeOnly.FromDateTime(Noon), TimeOnly.MinValue,
        Noon, DateTime.SpecifyKind(Noon, DateTimeKind.Utc), DateTimeOffset.UnixEpoch, new DateTimeOffset(Noon, TimeSpan.FromHours(-3.5)),
    ];

    private static string[] Golden =>
        FormatDocument.Fenced($"```text record values {ValueCodec.FormatVersion}\n").Split('\n', StringSplitOptions.RemoveEmptyEntries);

    [Test]
    public void Write_EachType_HasTheGoldenForms() => Assert.That(Values.Select(LineOf), Is.EqualTo(Golden));

    [Test]
    public void Read_BothForms_ReturnsTheValue()
    {
        foreach (object value in Values)
        {
            ValueMapping mapping = ValueMapping.Of(value.GetType(), "value")!;
            Assert.That(mapping.FromCell(mapping.ToTag(value), "tag"), Is.EqualTo(value));
            Assert.That(mapping.FromCell(mapping.ToField(value).ToObject()!, "field"), Is.EqualTo(value));
        }
    }

    private static string LineOf(object value)
    {
        ValueMapping mapping = ValueMapping.Of(value.GetType(), "value")!;
        using var line = RecordLine.Rent(duplicates: null, namingType: null);
        Assert.That(line.Measurement(value.GetType().Name));
        Assert.That(line.Tag([.. ",tag="u8], mapping.ToTag(value)));
        line.StartFields();
        Assert.That(line.Field([.. ",field="u8], mapping.ToField(value)));
        line.End(0);
        return System.Text.Encoding.UTF8.GetString(line.Text[..^" 0\n".Length]);
    }
}
