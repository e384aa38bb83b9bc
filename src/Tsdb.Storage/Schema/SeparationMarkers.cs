using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Storage.Files;
using Tsdb.Storage.State;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Schema;

/// <summary>Keeps each <see cref="DatabaseSchema.SeparationMarker"/> in two files. Specification: docs/formats/state-records.md#named-databases.</summary>
/// <remarks>Without its marker, the rows of a database would count as the default database's, and be deleted with them.</remarks>
internal static class SeparationMarkers
{
    private const byte Version = 2; // version 1 is the entry in SCHEMA without a copy

    /// <summary>Returns the copies of the markers that some edits set.</summary>
    public static IEnumerable<StateRecord> CopiesOf(IEnumerable<SchemaEdit> edits) =>
        from edit in edits
        where edit.Change is { IsRemoval: false } && edit.Change.Entry == DatabaseSchema.SeparationMarker
        select new StateRecord(StateKind.SeparateDatabase, edit.Tenant, Text.UTF8.GetBytes(edit.Change.Database), [Version]);

    /// <summary>Restores each marker from its copy, and each copy from its marker. Call at the end of recovery.</summary>
    /// <exception cref="DataFolderException">A copy has a newer version.</exception>
    public static void Complete(StateLog state, DataDirectory directory)
    {
        StateRecord[] copies = state.List(StateKind.SeparateDatabase);
        if (Array.Find(copies, copy => copy.Value is [> Version, ..]) is { } newer)
        {
            throw new DataFolderException(
                directory.Path, $"A named database in {directory.Path} has format version {newer.Value![0]}, but this release reads up to {Version}.");
        }

        state.Apply(CopiesOf(state.List(StateKind.Schema).Select(SchemaFile.Read)));
        state.Apply(copies.Select(copy => MarkerOf(copy.Tenant, Text.UTF8.GetString(copy.Key))));
    }

    /// <summary>Returns true if the quarantine shows an earlier loss of SCHEMA, which may have taken markers that had no copy yet.</summary>
    public static bool WasSchemaLost(IFileSystem files, DataDirectory directory)
    {
        return files.ListOrEmpty(directory.Quarantine).Any(name => IsCopyOf(SchemaFile.Name, name) || ListsSchema(name));

        bool ListsSchema(string name) => IsCopyOf(QuarantinedCopy.Losses, name)
            && files.TryReadWhole(Path.Combine(directory.Quarantine, name)).AsSpan().IndexOf(Text.UTF8.GetBytes(SchemaFile.Name)) >= 0;

        static bool IsCopyOf(string original, string name) => name.StartsWith($"{original}-", StringComparison.Ordinal);
    }

    private static StateRecord MarkerOf(TenantId tenant, string database) =>
        SchemaFile.RecordOf(new SchemaEdit(tenant, new SchemaChange(database, DatabaseSchema.SeparationMarker)));
}
