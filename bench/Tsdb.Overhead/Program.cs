using System.Globalization;
using Tsdb.Overhead;

// Measures what AddTsdbMetrics costs an application. See bench/README.md.
if (args is ["serve", string name, string dataDirectory])
{
    await Application.RunAsync(Enum.Parse<Variant>(name), dataDirectory);
    return 0;
}

int rounds = 40;
if (args.Length > 1 || (args is [string text] && (!int.TryParse(text, CultureInfo.InvariantCulture, out rounds) || rounds is < 1 or > 1000)))
{
    await Console.Error.WriteLineAsync("Usage: Tsdb.Overhead [SECONDS], the measured time of each variant: 1 to 1000, by default 40.");
    return 2;
}

await Comparison.RunAsync(rounds);
return 0;
