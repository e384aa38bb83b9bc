using System.Text.RegularExpressions;
using Tsdb.Growth;
using Tsdb.Testing.Files;

const int MaxRuns = 3;

var selection = new Regex(string.Join('|', args));
(int rows, int bad) = (0, 0);
Console.WriteLine($"{"CPU ms",8} {"at 10 N",8} {"growth",6} {"MiB",5} {"at 10 N",7} {"growth",6}");
foreach (Scene scene in Scene.Parse(File.ReadLines(Path.Combine(RepositoryPaths.Root, "bench", "Tsdb.Growth", "rows.txt"))))
{
    bool IsSelected(Step step) => step.IsRow && selection.IsMatch($"{scene.Name}: {step.Name}");

    // A row may need what the steps before it have stored, and the next pass what those after it clean up.
    Step[] steps = [.. scene.Steps.Where(step => IsSelected(step) || !step.OnlyReads)];
    if (!steps.Any(IsSelected))
    {
        continue;
    }

    Console.WriteLine($"{scene.Name}: N = {scene.Size}");
    Row[] best = await MeasureAsync(steps, scene.Size);

    // A busy machine can put a row over the limit once. A cost that grows too fast does so each time.
    for (int run = 1; run < MaxRuns && steps.Zip(best).Any(one => IsSelected(one.First) && one.Second.IsOver); run++)
    {
        best = [.. best.Zip(await MeasureAsync(steps, scene.Size), Row.Combine)];
    }

    foreach (Row row in best.Where((row, index) => IsSelected(steps[index]) || row.Error is not null))
    {
        Console.WriteLine(row);
        (rows, bad) = (rows + 1, bad + (row.Holds ? 0 : 1));
    }
}

Console.WriteLine($"{rows} rows, of which {bad} failed or grew more than {Row.MaxGrowth} times.");
return rows > 0 && bad == 0 ? 0 : 1;

static async Task<Row[]> MeasureAsync(Step[] steps, int size)
{
    await using var stage = new Stage();
    await stage.RunAsync(steps, size / 10);
    Dictionary<Step, Cost> usual = await stage.RunAsync(steps, size);
    Dictionary<Step, Cost> tenfold = await stage.RunAsync(steps, 10 * size);
    return [.. steps.Select(step => new Row(step.Name, usual[step], tenfold[step]))];
}
