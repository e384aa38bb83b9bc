using System.Collections.Concurrent;

namespace Tsdb.Model.Records;

/// <summary>The types that have given their name to a table, in one open database or client. Thread-safe.</summary>
internal sealed class RecordNames
{
    private readonly ConcurrentDictionary<Table, Type> _types = [];
    private volatile Naming? _last;

    /// <summary>Boiler.Status and Fan.Status would both write the measurement "status", and each would read the rows of the other as its own.</summary>
    /// <exception cref="ArgumentException">Another type has the name of the line's.</exception>
    public void Claim(RecordLine line, string database)
    {
        if (line.NamingType is not { } type || (_last is { } last && last.Type == type && last.Database == database))
        {
            return;
        }

        Type first = _types.GetOrAdd(new Table(database, type.Name), type);
        if (first != type && first.FullName != type.FullName) // a plugin that is loaded again has new types
        {
            throw new ArgumentException(
                $"The types {first.FullName} and {type.FullName} would share the measurement \"{RecordType.MeasurementOf(type)}\". " +
                "Give one of them a [TsdbMeasurement] with another name, or with that name if they are meant to share it.");
        }

        _last = new Naming(database, type);
    }

    private sealed record Table(string Database, string TypeName);

    private sealed record Naming(string Database, Type Type);
}
