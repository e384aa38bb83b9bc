using System.Globalization;
using Tsdb.Library;

// Compares the library with other embedded databases. See bench/README.md.
if (args is ["job", string engine, string job, string directory, string rowsText])
{
    await Jobs.RunAsync(Enum.Parse<Engine>(engine), Enum.Parse<Job>(job), directory, int.Parse(rowsText, CultureInfo.InvariantCulture));
    return 0;
}

int rows = 2_000_000;
if (args.Length > 1 || (args is [string text] && (!int.TryParse(text, CultureInfo.InvariantCulture, out rows) || rows is < 100_000 or > 100_000_000)))
{
    await Console.Error.WriteLineAsync("Usage: Tsdb.Library [ROWS], the size of the load: 100000 to 100000000, by default 2000000.");
    return 2;
}

await Comparison.RunAsync(rows);
return 0;
