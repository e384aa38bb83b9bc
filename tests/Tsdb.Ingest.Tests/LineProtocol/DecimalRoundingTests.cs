using System.Globalization;
using Tsdb.Ingest.LineProtocol;

namespace Tsdb.Ingest.Tests.LineProtocol;

public sealed class DecimalRoundingTests
{
    private const int Count = 200_000;

    [Test]
    public void Round_AnyDecimal_IsTheNearestDouble()
    {
        var random = new Random(1);
        for (int i = 0; i < Count; i++)
        {
            ulong digits = ((ulong)random.NextInt64() >> random.Next(60)) + 1;
            int power = random.Next(DecimalRounding.MinPower, 1 - DecimalRounding.MinPower);

            Assert.That(DecimalRounding.Round(digits, power), Is.EqualTo(Expected(digits, power)), $"{digits}e{power}");
        }
    }

    [Test]
    public void Round_ShortestTextsOfDoubles_AreTheSameBits()
    {
        var random = new Random(1);
        for (int i = 0; i < Count; i++)
        {
            double value = random.Next(1, 1000) + random.NextDouble();
            string[] parts = value.ToString("R", CultureInfo.InvariantCulture).Split('.');
            ulong digits = ulong.Parse(string.Concat(parts), CultureInfo.InvariantCulture);

            Assert.That(DecimalRounding.Round(digits, -parts[1].Length), Is.EqualTo(value), $"{value:R}");
        }
    }

    [Test]
    public void Round_HalfwayBetweenTwoDoubles_IsTheEvenOne([Values(0, 1, 2, 3)] int above, [Values(-4, -1, 0, 3, 20)] int power)
    {
        // Beyond 2^53 whole numbers are halfway between two doubles; with a power of ten, some multiples are.
        ulong odd = (1UL << 53) + 1 + (2 * (ulong)above);
        for (ulong digits = odd; digits < 1UL << 63; digits *= 5)
        {
            Assert.That(DecimalRounding.Round(digits, power), Is.EqualTo(Expected(digits, power)), $"{digits}e{power}");
        }
    }

    private static double Expected(ulong digits, int power) =>
        double.Parse(string.Create(CultureInfo.InvariantCulture, $"{digits}e{power}"), CultureInfo.InvariantCulture);
}
