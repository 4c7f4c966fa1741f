openapi: 3.0.3
info:
  title: Holdfast agent
  version: '1'
  description: Locks, elections, groups and settings for local programs. See reference/agent.md. Requests have no body.
  license: { name: Apache-2.0 }
servers:
  - url: http://127.0.0.1:4280
paths:
  /v1/acquire/locks/{name}:
    post:
      operationId: acquireLock
      summary: Acquire a mutex
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/id'
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/owner'
        - $ref: '#/components/parameters/at_most'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/value'
      responses:
        '200': { $ref: '#/components/responses/Hold' }
        '409': { $ref: '#/components/responses/Busy' }
        '410': { $ref: '#/components/responses/Gone' }
        default: { $ref: '#/components/responses/Error' }
  /v1/acquire/read-locks/{name}:
    post:
      operationId: acquireReadLock
      summary: Acquire a read lock
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/id'
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/owner'
        - $ref: '#/components/parameters/at_most'
        - $ref: '#/components/parameters/wait'
      responses:
        '200': { $ref: '#/components/responses/Hold' }
        '409': { $ref: '#/components/responses/Busy' }
        '410': { $ref: '#/components/responses/Gone' }
        default: { $ref: '#/components/responses/Error' }
  /v1/acquire/write-locks/{name}:
    post:
      operationId: acquireWriteLock
      summary: Acquire a write lock
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/id'
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/owner'
        - $ref: '#/components/parameters/at_most'
        - $ref: '#/components/parameters/wait'
      responses:
        '200': { $ref: '#/components/responses/Hold' }
        '409': { $ref: '#/components/responses/Busy' }
        '410': { $ref: '#/components/responses/Gone' }
        default: { $ref: '#/components/responses/Error' }
  /v1/acquire/semaphores/{name}:
    post:
      operationId: acquirePermit
      summary: Acquire a permit
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/id'
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/owner'
        - $ref: '#/components/parameters/at_most'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/permits'
      responses:
        '200': { $ref: '#/components/responses/Hold' }
        '409': { $ref: '#/components/responses/Busy' }
        '410': { $ref: '#/components/responses/Gone' }
        default: { $ref: '#/components/responses/Error' }
  /v1/acquire/elections/{name}:
    post:
      operationId: campaign
      summary: Become the leader
      description: The returned token is the epoch of the term.
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/id'
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/owner'
        - $ref: '#/components/parameters/at_most'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/value'
      responses:
        '200': { $ref: '#/components/responses/Hold' }
        '409': { $ref: '#/components/responses/Busy' }
        '410': { $ref: '#/components/responses/Gone' }
        default: { $ref: '#/components/responses/Error' }
  /v1/acquire/groups/{name}:
    post:
      operationId: join
      summary: Join a group
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/id'
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/owner'
        - $ref: '#/components/parameters/at_most'
        - $ref: '#/components/parameters/value'
      responses:
        '200': { $ref: '#/components/responses/Hold' }
        '409': { $ref: '#/components/responses/Busy' }
        '410': { $ref: '#/components/responses/Gone' }
        default: { $ref: '#/components/responses/Error' }
  /v1/renew/{id}:
    post:
      operationId: renew
      summary: Extend a hold by its TTL
      parameters:
        - $ref: '#/components/parameters/hold'
      responses:
        '200': { $ref: '#/components/responses/Hold' }
        '409': { $ref: '#/components/responses/Busy' }
        '410': { $ref: '#/components/responses/Gone' }
        default: { $ref: '#/components/responses/Error' }
  /v1/release/{id}:
    post:
      operationId: release
      summary: End a hold or the wait for it
      parameters:
        - $ref: '#/components/parameters/hold'
        - $ref: '#/components/parameters/receipt'
      responses:
        '200': { $ref: '#/components/responses/Released' }
        default: { $ref: '#/components/responses/Error' }
  /v1/watch/elections/{name}:
    get:
      operationId: watchLeader
      summary: Wait for a change of leader
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/version'
        - $ref: '#/components/parameters/poll'
      responses:
        '200': { $ref: '#/components/responses/Holder' }
        default: { $ref: '#/components/responses/Error' }
  /v1/watch/groups/{name}:
    get:
      operationId: watchMembers
      summary: Wait for a change of a group's members
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/version'
        - $ref: '#/components/parameters/poll'
      responses:
        '200': { $ref: '#/components/responses/Members' }
        default: { $ref: '#/components/responses/Error' }
  /v1/watch/settings/{name}:
    get:
      operationId: watchSettings
      summary: Wait for a change of a bucket's settings
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/version'
        - $ref: '#/components/parameters/poll'
      responses:
        '200': { $ref: '#/components/responses/Settings' }
        default: { $ref: '#/components/responses/Error' }
  /v1/health:
    get:
      operationId: health
      summary: Check that the store answers within 2 s
      responses:
        '200': { $ref: '#/components/responses/Health' }
        default: { $ref: '#/components/responses/Error' }
  /v1/locks/{name}:
    get:
      operationId: getHolder
      summary: Read the holder of a mutex
      parameters:
        - $ref: '#/components/parameters/name'
      responses:
        '200': { $ref: '#/components/responses/Holder' }
        default: { $ref: '#/components/responses/Error' }
    post:
      operationId: streamLock
      summary: Hold a mutex while the request is open
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/value'
      responses:
        '200': { $ref: '#/components/responses/Stream' }
        '409': { $ref: '#/components/responses/Busy' }
        default: { $ref: '#/components/responses/Error' }
  /v1/elections/{name}:
    get:
      operationId: getLeader
      summary: Read the leader
      parameters:
        - $ref: '#/components/parameters/name'
      responses:
        '200': { $ref: '#/components/responses/Holder' }
        default: { $ref: '#/components/responses/Error' }
    post:
      operationId: streamLeadership
      summary: Lead while the request is open
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/value'
      responses:
        '200': { $ref: '#/components/responses/Stream' }
        '409': { $ref: '#/components/responses/Busy' }
        default: { $ref: '#/components/responses/Error' }
  /v1/semaphores/{name}:
    post:
      operationId: streamPermit
      summary: Hold a permit while the request is open
      parameters:
        - $ref: '#/components/parameters/name'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/permits'
      responses:
        '200': { $ref: '#/components/responses/Stream' }
        '409': { $ref: '#/components/responses/Busy' }
        default: { $ref: '#/components/responses/Error' }
components:
  parameters:
    name:
      name: name
      in: path
      required: true
      description: The name of the lock, election, group or bucket, percent-encoded.
      schema: { type: string }
      example: deploy
    hold:
      name: id
      in: path
      required: true
      description: The ID of the hold.
      schema: { type: string }
      example: 7f3a9c
    id:
      name: id
      in: query
      description: A random ID, new for each hold. A retry with the same ID takes no second hold. By default the agent chooses one.
      schema: { type: string, pattern: '^[A-Za-z0-9_-]{1,64}$' }
    receipt:
      name: receipt
      in: query
      description: The receipt of the grant, with which a restarted agent can release the hold.
      schema: { type: string }
    ttl:
      name: ttl
      in: query
      description: How long the hold lasts without a renewal, from 100ms to 1d. The default is the agent's --ttl.
      schema: { $ref: '#/components/schemas/Duration' }
      example: 10s
    owner:
      name: owner
      in: query
      description: The caller's name in status output. The default is agent-PID.
      schema: { type: string, minLength: 1, maxLength: 200 }
      example: billing-1
    at_most:
      name: at_most
      in: query
      description: The time after which the hold ends even if it is renewed.
      schema: { $ref: '#/components/schemas/Duration' }
      example: 5m
    wait:
      name: wait
      in: query
      description: How long to wait for the grant. 0 only tries, and by default there is no limit.
      schema: { $ref: '#/components/schemas/Duration' }
      example: 30s
    value:
      name: value
      in: query
      description: Text that others can read while it is held.
      schema: { type: string }
      example: host-1
    permits:
      name: permits
      in: query
      required: true
      description: The total number of permits.
      schema: { type: integer, minimum: 1, maximum: 10000 }
      example: 3
    version:
      name: version
      in: query
      description: The version of an earlier response. Without it, the agent answers at once.
      schema: { type: string }
      example: 0c1f7e52-9a41-3d0b-8f6e-2b7d5a90c3e1
    poll:
      name: wait
      in: query
      description: How long to wait for a change. The default is 30s.
      schema: { $ref: '#/components/schemas/Duration' }
      example: 30s
  responses:
    Hold:
      description: Granted or renewed.
      content:
        application/json:
          schema: { $ref: '#/components/schemas/Hold' }
    Released:
      description: The hold has ended.
      content:
        application/json:
          schema: { $ref: '#/components/schemas/Released' }
    Holder:
      description: The holder or leader, if there is one. Only a watch has a version.
      content:
        application/json:
          schema: { $ref: '#/components/schemas/Holder' }
    Members:
      description: The members.
      content:
        application/json:
          schema: { $ref: '#/components/schemas/Members' }
    Settings:
      description: The settings.
      content:
        application/json:
          schema: { $ref: '#/components/schemas/Settings' }
    Health:
      description: The store answers.
      content:
        application/json:
          schema: { $ref: '#/components/schemas/Health' }
    Stream:
      description: One object on each line, until the lock is lost or the caller disconnects.
      content:
        application/x-ndjson:
          schema: { $ref: '#/components/schemas/StreamEvent' }
    Error:
      description: 400 bad input, 403 forbidden, 404 or 405 no such route, 503 store unavailable, agent stopping or limit reached.
      content:
        application/json:
          schema: { $ref: '#/components/schemas/Error' }
    Busy:
      description: The lock stayed busy, a retry replaced this request, or the hold has not been granted yet.
      content:
        application/json:
          schema: { $ref: '#/components/schemas/Error' }
    Gone:
      description: The hold has ended, or this agent does not know it. Stop the work and release it.
      content:
        application/json:
          schema: { $ref: '#/components/schemas/Error' }
  schemas:
    Duration:
      type: string
      pattern: '^(0|[0-9]{1,18}(ns|us|ms|s|m|h|d))$'
    Hold:
      type: object
      required: [id, ttl_ms, safe_ms, deadline_ms]
      properties:
        id: { type: string }
        token: { type: string, description: "The fencing token. Tokens compare as strings." }
        receipt: { type: string, description: "An opaque value that identifies this grant in the store. Pass it to the release." }
        member: { type: string, description: "For a group, in place of the token." }
        ttl_ms: { type: integer, format: int64, description: "The TTL." }
        safe_ms: { type: integer, format: int64, description: "The time left when this was written, for display." }
        deadline_ms: { type: integer, format: int64, description: "Stop working this long after sending the request." }
    Released:
      type: object
      required: [released]
      properties:
        released: { type: boolean, description: "False if it had expired, was lost or was never granted." }
        warning: { type: string, description: "Present if the hold may still be held. Says how to free it." }
    Holder:
      type: object
      required: [name, held]
      properties:
        name: { type: string }
        held: { type: boolean, description: "Whether there is one." }
        token: { type: string, description: "The fencing token. Tokens compare as strings." }
        owner: { type: string }
        value: { type: string }
        value_base64: { type: string, description: "Replaces value if that is not UTF-8." }
        version: { type: string, description: "Identifies this state, for the next watch." }
    Members:
      type: object
      required: [name, members, version]
      properties:
        name: { type: string }
        members:
          type: array
          items:
            type: object
            required: [member, owner]
            properties:
              member: { type: string }
              owner: { type: string }
              value: { type: string }
              value_base64: { type: string, description: "Replaces value if that is not UTF-8." }
        version: { type: string, description: "Identifies this state, for the next watch." }
    Settings:
      type: object
      required: [name, current, values, version]
      properties:
        name: { type: string }
        current: { type: boolean, description: "False while the values may be outdated." }
        values: { type: object, additionalProperties: { type: string } }
        version: { type: string, description: "Identifies this state, for the next watch." }
    Health:
      type: object
      required: [status]
      properties:
        status: { type: string, enum: [ok] }
    StreamEvent:
      type: object
      required: [event, token, safe_ms, deadline_ms]
      properties:
        event: { type: string, enum: [granted, heartbeat, lost] }
        token: { type: string, description: "The fencing token. Tokens compare as strings." }
        safe_ms: { type: integer, format: int64, description: "The time left when this was written, for display." }
        deadline_ms: { type: integer, format: int64, description: "Stop working this long after sending the request." }
        reason: { type: string, description: "Why it was lost." }
    Error:
      type: object
      required: [error]
      properties:
        error: { type: string }
