using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.AspNetCore.Endpoints.Export;

/// <summary>The schemas of the databases that series belong to, each read once. Used by one request.</summary>
internal sealed class SeriesSchemas(OpenDatabase database)
{
    private readonly Dictionary<string, DatabaseSchema> _schemas = [];

    public DatabaseSchema Of(LabelSet series)
    {
        string name = database.Databases.OfSeries(series[SchemaNames.DatabaseLabel]).Label;
        return _schemas.TryGetValue(name, out DatabaseSchema? known) ? known : _schemas[name] = database.Data.Schema.Read(name);
    }
}
