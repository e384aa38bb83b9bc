using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Setup;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Embedded.Configuration;
using Tsdb.Model.Placement;

namespace Tsdb.AspNetCore.Application;

/// <summary>The endpoints of one database in an application.</summary>
/// <remarks>Their services are in a container of their own, because routes are mapped too late to add any to that of the application.</remarks>
internal sealed class ApplicationEndpoints
{
    // Several MapTsdb calls share their limits and their list of active queries.
    private static readonly ConditionalWeakTable<TimeSeriesDatabase, ApplicationEndpoints> ByDatabase = [];

    private readonly ServiceProvider _services;
    private readonly Tenant _tenant;

    private ApplicationEndpoints(TimeSeriesDatabase database, IServiceProvider application)
    {
        TimeSeriesDatabaseOptions engine = database.Options;
        ConfigurationReader reader = application.GetService<ConfigurationReader>() ?? new(application.GetService<IConfiguration>());
        EndpointOptions options = ApplicationSettings.Read(reader, engine);
        var host = new ApplicationDatabase(database, options);
        IHostApplicationLifetime lifetime = application.GetRequiredService<IHostApplicationLifetime>();

        var services = new ServiceCollection();
        services.AddSingleton(application.GetRequiredService<ILoggerFactory>()).TryAddSingleton(typeof(ILogger<>), typeof(Logger<>));
        services.AddSingleton(lifetime).AddSingleton(engine.TimeProvider).AddSingleton(engine.FileSystem).AddSingleton(engine.Query.Memory);
        services.AddSingleton<IDatabaseHost>(host).AddSingleton<IClusterView>(host);
        services.AddSingleton(application.GetRequiredService<IHostEnvironment>()).AddSingleton<ApplicationAccess>();
        services.AddSingleton<IAccessPolicy>(provider => provider.GetRequiredService<ApplicationAccess>());
        services.AddSingleton<IEndpoint, ApplicationStatusEndpoints>();
        services.AddEndpoints(options);
        _services = services.BuildServiceProvider();
        _tenant = new Tenant(TenantId.DefaultName, options.Query.QueueLength, engine.Query.Memory, engine.TimeProvider);
        lifetime.ApplicationStopped.Register(_services.Dispose);
    }

    /// <summary>Returns the endpoints of an application's database.</summary>
    public static ApplicationEndpoints Of(TimeSeriesDatabase database, IServiceProvider application) =>
        ByDatabase.GetValue(database, _ => new ApplicationEndpoints(database, application));

    /// <summary>Maps all routes into a group.</summary>
    public void Map(RouteGroupBuilder group, TsdbEndpointOptions options)
    {
        // Otherwise an open dashboard would show its own queries as the application's traffic.
        group.WithMetadata(options).DisableHttpMetrics().ExcludeFromDescription();
        ((IEndpointConventionBuilder)group).Finally(endpoint => endpoint.RequestDelegate = Guard(endpoint.RequestDelegate!));
        ((IEndpointConventionBuilder)group).Finally(BearerSignIn.Apply);
        foreach (IEndpoint endpoint in _services.GetServices<IEndpoint>())
        {
            endpoint.Map(group);
        }
    }

    // Does for one route what the server's middleware does, so that the application's other requests pay nothing.
    private RequestDelegate Guard(RequestDelegate handler)
    {
        long maxRequestBytes = _services.GetRequiredService<EndpointOptions>().Http.MaxRequestBytes;
        RequestBudget budget = _services.GetRequiredService<RequestBudget>();
        SendTimeout sendTimeout = _services.GetRequiredService<SendTimeout>();
        ApplicationAccess access = _services.GetRequiredService<ApplicationAccess>();
        AuditLog audit = _services.GetRequiredService<AuditLog>();
        var csrf = new CsrfMiddleware(handler, _services.GetRequiredService<CsrfGuard>());
        return new ErrorMiddleware(ServeAsync, _services.GetRequiredService<ILogger<ErrorMiddleware>>()).InvokeAsync;

        Task ServeAsync(HttpContext context)
        {
            context.Features.Set(_tenant);
            context.Features.Set(budget);
            context.Features.Set(sendTimeout);
            context.Features.Set(new UrlOnlyParameter(TenantRequests.Parameter));
            if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
            {
                size.MaxRequestBodySize = maxRequestBytes;
            }

            return AuditLog.Covers(context) ? audit.ServeAsync(context, AuthorizeAsync) : AuthorizeAsync(context);
        }

        Task AuthorizeAsync(HttpContext context)
        {
            access.Check(context);
            DataParameters.Check(context, context.Request.Query);
            return csrf.InvokeAsync(context);
        }
    }
}
