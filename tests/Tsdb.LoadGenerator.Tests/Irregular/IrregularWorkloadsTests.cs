using System.Globalization;
using System.Text;
using Tsdb.LoadGenerator.Irregular;

namespace Tsdb.LoadGenerator.Tests.Irregular;

public sealed class IrregularWorkloadsTests
{
    private const long EndNs = IrregularWorkloads.EndSeconds * 1_000_000_000;

    [Test]
    public void WriteTicks_AThousandthOfADay_IsInOrderAndRepeatable()
    {
        string[] lines = Generate(workloads => workloads.WriteTicks());

        Assert.That(lines, Has.Length.InRange(2800, 3200));
        Assert.That(lines, Is.EqualTo(Generate(workloads => workloads.WriteTicks())));
        Assert.That(lines.Select(TimeOf), Is.Ordered.And.All.InRange(EndNs - 86_400_000_000, EndNs - 1));
        Assert.That(lines.Count(line => line.Contains("S000", StringComparison.Ordinal)), Is.InRange(380, 510)); // 1 in 6.8
    }

    [Test]
    public void WriteHome_AnyScale_SendsOneSensorAfterAnother()
    {
        string[] series = [.. Generate(workloads => workloads.WriteHome()).Select(line => line.Split(' ')[0])];

        Assert.That(series.Zip(series.Skip(1)).Count(pair => pair.First != pair.Second), Is.EqualTo(99));
    }

    [Test]
    public void WriteEvents_AnyScale_IsUpToTwoSecondsOutOfOrder()
    {
        long[] times = [.. Generate(workloads => workloads.WriteEvents()).Select(TimeOf)];

        Assert.That(times.Zip(times.Skip(1)).Max(pair => pair.First - pair.Second), Is.InRange(1_500_000_000, 2_000_000_000));
    }

    [Test]
    public void WriteMonth_SixHours_ReplacesHalfOfThePods()
    {
        string[] lines = Generate(workloads => workloads.WriteMonth(), scale: 0.25 / 30);

        Assert.That(lines, Has.Length.EqualTo(500 * 180));
        Assert.That(lines[0].Split(' ')[1].Split(','), Has.Length.EqualTo(10));
        Assert.That(lines.DistinctBy(line => line.Split(' ')[0]).Count(), Is.InRange(740, 780));
        Assert.That(lines.Max(TimeOf), Is.InRange(EndNs - 120_000_000_000, EndNs - 1));
    }

    private static long TimeOf(string line) => long.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture);

    private static string[] Generate(Action<IrregularWorkloads> write, double scale = 0.001)
    {
        using var file = new MemoryStream();
        var lines = new LineBatches(file, linesPerBody: int.MaxValue);
        write(new IrregularWorkloads(lines, scale, seed: 1));
        lines.Flush();
        return Encoding.UTF8.GetString(file.ToArray().AsSpan(8)).TrimEnd().Split('\n'); // after the header of the only body
    }
}
