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

    private static void AssertShape(Action<TableShapes> write, double scale, int rows, int fields, int minTagSets, int maxTagSets)
    {
        using var file = new MemoryStream();
        var batches = new LineBatches(file, linesPerBody: int.MaxValue);
        write(new TableShapes(batches, scale, seed: 1));
        batches.Flush();

        string[][] lines = [.. Encoding.UTF8.GetString(file.ToArray().AsSpan(8)).TrimEnd().Split('\n').Select(line => line.Split(' '))];
        long[] timesNs = [.. lines.Select(line => long.Parse(line[2], CultureInfo.InvariantCulture))];
        Assert.That(lines.Select(line => line[1].Split(',').Length).CountBy(count => count).Single(), Is.EqualTo(KeyValuePair.Create(fields, rows)));
        Assert.That(lines.DistinctBy(line => line[0]).Count(), Is.InRange(minTagSets, maxTagSets));
        Assert.That(timesNs.Zip(timesNs.Skip(1)).Min(pair => pair.Second - pair.First), Is.Positive);
        Assert.That(timesNs[^1], Is.LessThan(IrregularWorkloads.EndSeconds * 1_000_000_000));
    }
}
