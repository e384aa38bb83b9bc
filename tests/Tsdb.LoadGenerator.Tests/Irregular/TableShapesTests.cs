using System.Globalization;
using System.Text;
using Tsdb.LoadGenerator.Irregular;

namespace Tsdb.LoadGenerator.Tests.Irregular;

public sealed class TableShapesTests
{
    [Test]
    public void WriteVehicles_TwoHours_HasEveryVehicle() => AssertShape(shapes => shapes.WriteVehicles(), 0.0625, rows: 125_000, fields: 6, 100_000, 100_000);

    [Test]
    public void WriteOrders_AFewHours_HasFewReturningCustomers() => AssertShape(shapes => shapes.WriteOrders(), 0.01, rows: 20_000, fields: 3, 19_400, 19_600);

    [Test]
    public void WritePlant_AFewMinutes_HasOneWideSeries() => AssertShape(shapes => shapes.WritePlant(), 0.01, rows: 200, fields: 500, 1, 1);

    [Test]
    public void WriteVibration_ASecond_HasFourMachines() => AssertShape(shapes => shapes.WriteVibration(), 0.01, rows: 40_000, fields: 3, 4, 4);

    [Test]
    public void WriteAccess_AQuarterOfAnHour_HasFewTagSets() => AssertShape(shapes => shapes.WriteAccess(), 0.01, rows: 20_000, fields: 6, 16, 16);

    [Test]
    public void WriteAccess_AQuarterOfAnHour_HasUniqueTracesWithTheSoughtOne()
    {
        string[] traces = [.. LinesOf(shapes => shapes.WriteAccess(), 0.01).Select(line => line[1].Split(',')[^1])];

        Assert.That(traces.Distinct().Count(), Is.EqualTo(20_000));
        Assert.That(traces, Does.Contain("trace=\"4bf92f3577b34da6a3ce929d0e0e4736\""));
    }

    [Test]
    public void WriteMeters_FourDays_HasEveryReadingAndOneInTwentyLate()
    {
        string[][] lines = LinesOf(shapes => shapes.WriteMeters(), 0.24);
        long newestNs = 0;
        long[] delaysNs = [.. lines.Select(TimeOf).Select(timeNs => (newestNs = Math.Max(newestNs, timeNs)) - timeNs)];

        Assert.That(lines.CountBy(line => line[0]).CountBy(meter => meter.Value).Single(), Is.EqualTo(KeyValuePair.Create(96, 5_000)));
        Assert.That(delaysNs.Count(delayNs => delayNs > 0) / (double)lines.Length, Is.EqualTo(0.05).Within(0.001));
        Assert.That(delaysNs.Max() / 86_400e9, Is.InRange(2, 3));
    }

    private static string[][] LinesOf(Action<TableShapes> write, double scale)
    {
        using var file = new MemoryStream();
        var batches = new LineBatches(file, linesPerBody: int.MaxValue);
        write(new TableShapes(batches, scale, seed: 1));
        batches.Flush();
        return [.. Encoding.UTF8.GetString(file.ToArray().AsSpan(8)).TrimEnd().Split('\n').Select(line => line.Split(' '))];
    }

    private static long TimeOf(string[] line) => long.Parse(line[2], CultureInfo.InvariantCulture);

    private static void AssertShape(Action<TableShapes> write, double scale, int rows, int fields, int minTagSets, int maxTagSets)
    {
        string[][] lines = LinesOf(write, scale);
        long[] timesNs = [.. lines.Select(TimeOf)];
        Assert.That(lines.Select(line => line[1].Split(',').Length).CountBy(count => count).Single(), Is.EqualTo(KeyValuePair.Create(fields, rows)));
        Assert.That(lines.DistinctBy(line => line[0]).Count(), Is.InRange(minTagSets, maxTagSets));
        Assert.That(timesNs.Zip(timesNs.Skip(1)).Min(pair => pair.Second - pair.First), Is.Positive);
        Assert.That(timesNs[^1], Is.LessThan(IrregularWorkloads.EndSeconds * 1_000_000_000));
    }
}
