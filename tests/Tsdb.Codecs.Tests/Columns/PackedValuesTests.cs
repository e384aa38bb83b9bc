using Tsdb.Codecs.Columns;

namespace Tsdb.Codecs.Tests.Columns;

public sealed class PackedValuesTests
{
    [FsCheck.NUnit.Property(MaxTest = 1000, Arbitrary = [typeof(AnyColumns)])]
    public bool CopyTo_AnyPartOfAnyValues_GivesTheirBits(ValueColumn column, ushort from, ushort count)
    {
        double[] values = column.Values;
        int start = from % values.Length;
        double[] part = new double[count % (values.Length - start + 1)];
        PackedValues.Of(values).CopyTo(start, part);
        return Encoded.Bits(part).SequenceEqual(Encoded.Bits(values[start..(start + part.Length)]));
    }

    [TestCase(0, 255, 1, 1)]
    [TestCase(1_000_000_000_000, 255, 1, 1)]
    [TestCase(-4_503_599_627_370_496, 255, 1, 1)]
    [TestCase(-4_503_599_627_370_497, 255, 1, 8)]
    [TestCase(-128, 256, 1, 2)]
    [TestCase(5, 65_536, 1, 4)]
    [TestCase(0, uint.MaxValue, 1, 4)]
    [TestCase(0, 1L + uint.MaxValue, 1, 8)]
    [TestCase(2_000, 200, 100, 1)]
    [TestCase(2_000, 200, 10_000, 1)]
    [TestCase(2_000, 201, 100_000, 8)]
    public void Of_IntegersOverADivisor_TakeAsFewBytesAsTheirSpreadNeeds(long smallest, long spread, double divisor, int width)
    {
        double[] values = [.. Enumerable.Range(0, 50).Select(i => (smallest + (i % 2 * spread)) / divisor)];
        var packed = PackedValues.Of(values);

        double[] read = new double[values.Length];
        packed.CopyTo(0, read);
        Assert.That(packed.LengthBytes, Is.EqualTo(width * values.Length));
        Assert.That(packed.Count, Is.EqualTo(values.Length));
        Assert.That(read, Is.EqualTo(values));
    }

    [TestCase(2147483648.0, true)]
    [TestCase(-2147483648.0, true)]
    [TestCase(2147483649.0, false)]
    [TestCase(-2147483649.0, false)]
    [TestCase(0.5, false)]
    [TestCase(-0.0, false)]
    [TestCase(double.NaN, false)]
    public void AreSmallIntegers_OneValueAtAnyIndexAmongZeros_DependsOnIt(double value, bool expected)
    {
        for (int place = 0; place < 21; place++)
        {
            double[] values = new double[21];
            values[place] = value;
            Assert.That(PackedValues.Of(values).AreSmallIntegers, Is.EqualTo(expected), $"at index {place}");
        }
    }

    [Test]
    public void Of_NegativeZeroAmongWholeNumbers_KeepsItsSign()
    {
        double[] read = new double[40];
        PackedValues.Of([.. Enumerable.Repeat(1.0, 39), -0.0]).CopyTo(0, read);
        Assert.That(double.IsNegative(read[39]), Is.True);
    }
}
