using Tsdb.Query.Numerics;

namespace Tsdb.Query.Tests.Numerics;

public sealed class SmallIntegersTests
{
    [TestCase(2147483648.0, true)]
    [TestCase(-2147483648.0, true)]
    [TestCase(2147483649.0, false)]
    [TestCase(0.5, false)]
    [TestCase(1e-300, false)]
    [TestCase(-0.0, false)]
    [TestCase(double.NaN, false)]
    [TestCase(double.NegativeInfinity, false)]
    public void AreAll_ValueAtAnyIndex_DeterminesResult(double value, bool expected)
    {
        for (int place = 0; place < 11; place++)
        {
            double[] values = new double[11];
            values[place] = value;
            Assert.That(SmallIntegers.AreAll(values), Is.EqualTo(expected), $"at {place}");
        }
    }

    [FsCheck.NUnit.Property(MaxTest = 300)]
    public bool Sums_AnyIntegers_AreThoseOfLongs(int[] integers)
    {
        double[] values = [.. integers.Select(static integer => (double)integer)];
        bool isSumRight = SmallIntegers.Sum(values) == integers.Sum(static integer => (long)integer);

        SmallIntegers.RunningSums(values, values);

        long sum = 0;
        return isSumRight && values.SequenceEqual(integers.Select(integer => (double)(sum += integer)));
    }
}
