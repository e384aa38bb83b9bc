using Tsdb.Import.Tables.Sources;

namespace Tsdb.Import.Tables.Mapping;

/// <summary>A file or body whose rows can be read several times, one pass after another.</summary>
internal interface ITableInput
{
    /// <summary>Its bytes, which are seekable.</summary>
    Stream Bytes { get; }

    /// <summary>What else its rows depend on, such as the directory of a partition.</summary>
    string Context => "";

    /// <exception cref="Ingest.RemoteWrite.MalformedMessageException">It is no table.</exception>
    /// <exception cref="TableQuestionException">Its rows cannot be read without an answer.</exception>
    Task<TableSource> OpenAsync(TableRequest request, CancellationToken cancellationToken);

    /// <summary>Returns the role for the type that the file declares for a header, should it become a field; null if it declares none.</summary>
    ColumnRole? DeclaredRoleOf(string header) => null;
}
