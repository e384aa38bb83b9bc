namespace Tsdb.Tool.Migrating;

/// <summary>A name or string that is not UTF-8, which InfluxDB stores and this server does not.</summary>
/// <param name="Approximation">The text with replacement characters, for messages.</param>
internal sealed record InvalidText(string Approximation)
{
    public override string ToString() => Approximation;
}
